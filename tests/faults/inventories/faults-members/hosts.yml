---
# Three etcd members for data loss tests.
all:
  vars:
    lab_name: faults-members
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.73.11}
        beta: {ansible_host: 10.89.73.12}
        gamma: {ansible_host: 10.89.73.13}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
