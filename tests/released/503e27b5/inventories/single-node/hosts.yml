---
# One host that is everything. It grows into a cluster of three by adding two hosts to each group, in one run.
all:
  children:
    etcd:
      hosts:
        node-1:
          ansible_host: 192.0.2.11
    control_plane:
      hosts:
        node-1:
    # In this group too, so that the host is not tainted and takes workloads.
    workers:
      hosts:
        node-1:
