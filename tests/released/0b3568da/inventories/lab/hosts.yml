---
# Three hosts with all roles: etcd members, control plane and workers. tests/lab/lab.py creates them as containers on this machine.
all:
  vars:
    lab_name: lab
  children:
    etcd:
      hosts:
        node1: {ansible_host: 10.89.77.11}
        node2: {ansible_host: 10.89.77.12}
        node3: {ansible_host: 10.89.77.13}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
    # One is enough to show a page. Two or more let one of them fail.
    ingress:
      hosts:
        node1:
