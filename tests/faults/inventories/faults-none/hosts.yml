---
# Two hosts that have no pod network until the user installs one.
all:
  vars:
    lab_name: faults-none
    plainkube_network: none
    host_extra_packages: {Debian: [iptables]}
    plainkube_api_address: 10.89.71.100
    plainkube_kubernetes_version: 1.36.7
    node_extra_arguments: {cloud-provider: external}
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.71.11}
    control_plane:
      hosts:
        alpha:
    workers:
      hosts:
        alpha:
        beta: {ansible_host: 10.89.71.12}
    ingress:
      hosts:
        beta:
