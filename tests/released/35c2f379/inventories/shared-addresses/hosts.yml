---
# Three hosts with all roles. The API, the ingress and Services keep their addresses if any one host fails.
all:
  children:
    etcd:
      hosts:
        node-1: {ansible_host: 192.0.2.11}
        node-2: {ansible_host: 192.0.2.12}
        node-3: {ansible_host: 192.0.2.13}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
    ingress:
      children:
        etcd:
