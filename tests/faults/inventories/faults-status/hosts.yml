---
# Three hosts with all roles and shared addresses. One of them also watches the cluster. An edge host has the pool.
all:
  vars:
    lab_name: faults-status
    plainkube_api_address: 10.89.64.100
    plainkube_ingress_address: 10.89.64.101
    plainkube_load_balancer_addresses: [10.89.64.110-10.89.64.112]
    plainkube_monitoring: true
    kube_metrics_server: false
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.64.11}
        beta: {ansible_host: 10.89.64.12}
        gamma: {ansible_host: 10.89.64.13}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
    ingress:
      children:
        etcd:
    monitoring:
      hosts:
        gamma:
    edge:
      hosts:
        front:
          ansible_host: 10.89.64.21
          plainkube_edge_address: 10.89.64.102
          plainkube_edge_interface: eth0
          plainkube_edge_services: [{name: web, kind: http, port: 80}]
