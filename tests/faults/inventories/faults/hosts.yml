---
# The default lab of tests/faults: three hosts with all roles and one dedicated worker.
all:
  vars:
    lab_name: faults
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.74.11}
        beta: {ansible_host: 10.89.74.12}
        gamma: {ansible_host: 10.89.74.13}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
      hosts:
        delta: {ansible_host: 10.89.74.14}
    ingress:
      hosts:
        delta:
