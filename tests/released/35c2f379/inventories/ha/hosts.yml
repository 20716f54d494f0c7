---
# Three hosts with etcd and the control plane, one in each zone, and two workers. The cluster survives the loss of any one host or zone.
all:
  children:
    etcd:
      hosts:
        control-1: {ansible_host: 192.0.2.11, plainkube_zone: room-a}
        control-2: {ansible_host: 192.0.2.12, plainkube_zone: room-b}
        control-3: {ansible_host: 192.0.2.13, plainkube_zone: room-c}
    control_plane:
      children:
        etcd:
    # The hosts above are not in this group, so they are tainted.
    workers:
      hosts:
        worker-1: {ansible_host: 192.0.2.21, plainkube_zone: room-a}
        worker-2: {ansible_host: 192.0.2.22, plainkube_zone: room-b}
    # Outside the cluster, so that it still reports when the cluster is down.
    monitoring:
      hosts:
        watch-1: {ansible_host: 192.0.2.41}
