---
# Three hosts with all roles, and an edge host that load-balances the API.
all:
  vars:
    lab_name: faults-edge
    plainkube_api_names: [10.89.82.20]
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.82.11}
        beta: {ansible_host: 10.89.82.12}
        gamma: {ansible_host: 10.89.82.13}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
    edge:
      hosts:
        front: {ansible_host: 10.89.82.20}
      vars:
        plainkube_edge_services:
          - {name: api, kind: api}
