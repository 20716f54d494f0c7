---
# Three hosts that are everything: etcd members, control plane and workers. tests/lab/lab.py makes them as containers on this machine.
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
