---
# One host with all roles, for tests of killed runs and misconfigured hosts.
all:
  vars:
    lab_name: faults-single
  children:
    etcd:
      hosts:
        alone: {ansible_host: 10.89.75.11}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
