---
# Three hosts with all roles, and no option.
all:
  vars:
    lab_name: faults-defaults
  children:
    etcd:
      hosts:
        node1: {ansible_host: 10.89.68.11}
        node2: {ansible_host: 10.89.68.12}
        node3: {ansible_host: 10.89.68.13}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
    ingress:
      children:
        etcd:
