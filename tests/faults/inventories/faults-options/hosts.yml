---
# Two edge hosts in front of a small cluster with every other option.
all:
  vars:
    lab_name: faults-options
    lab_cpus: 4
    # On two cores, the pods of the smoke test can starve the controller manager until it loses its lease.
    verify_deadline: 240
    verify_ways_deadline: 150
    # And while every client retries with an expired certificate, sudo can take more than Ansible's 10 s to start.
    ansible_ssh_timeout: 60
    plainkube_hardening: true
    plainkube_firewall: true
    plainkube_monitoring: true
    kube_monitoring_receivers: []
    plainkube_api_names: [k8s.example.org]
    plainkube_api_address: 10.89.97.110
    plainkube_ingress_address: 10.89.97.111
    plainkube_storage: true
    plainkube_nfs_clients: true
    plainkube_load_balancer_addresses: [10.89.97.101-10.89.97.102]
    plainkube_log_server: syslog+tcp://10.89.97.11:6514
    plainkube_applications:
      - {name: demo, manifests: [../../../../docs/examples/demo.yml, ../../manifests/keeper.yml]}
  children:
    etcd:
      hosts:
        control-1: {ansible_host: 10.89.97.11}
      vars: {lab_cpus: 9}
    control_plane:
      children:
        etcd:
    workers:
      hosts:
        worker-1: {ansible_host: 10.89.97.21}
      vars: {lab_cpus: 5}
    ingress:
      children:
        workers:
    edge:
      hosts:
        edge-1: {ansible_host: 10.89.97.31}
        edge-2: {ansible_host: 10.89.97.32}
      vars:
        plainkube_edge_address: 10.89.97.100
        plainkube_edge_interface: eth0
        plainkube_edge_services: [{name: web, kind: http, port: 80}]
    monitoring:
      hosts:
        control-1:
