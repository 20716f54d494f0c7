---
# etcd on dedicated hosts: it shares its disks and memory with nothing else, and control-plane hosts can be replaced at any time.
all:
  children:
    etcd:
      hosts:
        etcd-1: {ansible_host: 198.51.100.11, plainkube_zone: room-a}
        etcd-2: {ansible_host: 198.51.100.12, plainkube_zone: room-b}
        etcd-3: {ansible_host: 198.51.100.13, plainkube_zone: room-c}
    # Two are enough here, because API servers need no quorum.
    control_plane:
      hosts:
        control-1: {ansible_host: 192.0.2.11, plainkube_zone: room-a}
        control-2: {ansible_host: 192.0.2.12, plainkube_zone: room-b}
    workers:
      hosts:
        worker-1: {ansible_host: 192.0.2.21, plainkube_zone: room-a}
        worker-2: {ansible_host: 192.0.2.22, plainkube_zone: room-b}
        # A host for special workloads: only pods that tolerate the taint and select the label run here.
        worker-3:
          ansible_host: 192.0.2.23
          plainkube_zone: room-c
          plainkube_node_labels:
            example.org/accelerator: gpu
          plainkube_node_taints:
            - {key: example.org/accelerator, value: gpu, effect: NoSchedule}
