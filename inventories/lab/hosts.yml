---
# Three hosts with all roles: etcd members, control plane and workers. extensions/lab/lab.py creates them as containers on this machine.
all:
  vars:
    lab_name: lab
    # These move to another host if one fails.
    plainkube_api_address: 10.89.77.100
    plainkube_ingress_address: 10.89.77.101
    plainkube_load_balancer_addresses: [10.89.77.110-10.89.77.113]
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
    ingress:
      hosts:
        node1:
        node2:
