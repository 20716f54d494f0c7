---
# The cluster of make proof: four hosts with every option. faults-options has edge hosts instead of a pool on the nodes.
all:
  vars:
    lab_name: faults-life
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
    plainkube_api_address: 10.89.92.110
    plainkube_ingress_address: 10.89.92.111
    plainkube_storage: true
    plainkube_nfs_clients: true
    plainkube_load_balancer_addresses: [10.89.92.101-10.89.92.102]
    plainkube_log_server: syslog+tcp://10.89.92.21:6514
    plainkube_applications:
      - {name: demo, manifests: [../../../../docs/examples/demo.yml, ../../manifests/keeper.yml]}
      - name: till
        namespace: till
        chart: tests/faults/charts/till
        values:
          image: "{{ 'agnhost' | plainkube.cluster._compute('image_reference', '2.66.1', ['archive']) }}"
          edition: "{{ till_edition | default(2) }}"
  children:
    etcd:
      hosts:
        control-1: {ansible_host: 10.89.92.11, plainkube_zone: room-a}
        control-2: {ansible_host: 10.89.92.12, plainkube_zone: room-b}
        control-3: {ansible_host: 10.89.92.13, plainkube_zone: room-c}
      vars: {lab_cpus: 9}
    control_plane:
      children:
        etcd:
    # The hosts that fall sick or are lost, control-2 and control-3, have no volumes.
    workers:
      hosts:
        control-1:
        worker-1: {ansible_host: 10.89.92.21, plainkube_zone: room-b, lab_cpus: 5}
    ingress:
      children:
        workers:
    monitoring:
      hosts:
        worker-1:
    remaining:
      hosts:
        control-1:
        control-2:
