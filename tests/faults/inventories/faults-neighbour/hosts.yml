---
# Three hosts with all roles and no option, and a machine on their segment that is not part of the cluster.
all:
  vars:
    lab_name: faults-neighbour
  children:
    etcd:
      hosts:
        node1: {ansible_host: 10.89.61.11}
        node2: {ansible_host: 10.89.61.12}
        node3: {ansible_host: 10.89.61.13}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
    strangers:
      hosts:
        neighbour: {ansible_host: 10.89.61.20}
    ingress:
      children:
        etcd:
