---
# One of three etcd members runs in a virtual machine, where a disk can be slowed down.
all:
  vars:
    lab_name: faults-disk
    # Only etcd matters here.
    plainkube_node_dns: false
    verify_workload: false
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.86.11}
        beta: {ansible_host: 10.89.86.12}
        machine: {ansible_host: 10.89.86.13, lab_kind: vm}
    control_plane:
      hosts:
        alpha:
        beta:
    workers:
      hosts:
        alpha:
