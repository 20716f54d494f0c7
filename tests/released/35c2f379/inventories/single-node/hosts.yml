---
# One host with all roles. To extend it to a cluster of three, add two hosts to each group, in one run.
all:
  children:
    etcd:
      hosts:
        node-1:
          ansible_host: 192.0.2.11
    control_plane:
      hosts:
        node-1:
    # In this group too, so that the host is not tainted and runs workloads.
    workers:
      hosts:
        node-1:
