---
# Three hosts with all roles in three zones, an edge host, and a monitoring host outside the cluster.
all:
  vars:
    lab_name: faults-monitoring
    plainkube_monitoring: true
    # tests/faults/outsider.py answers for both.
    kube_monitoring_receivers:
      - {name: test, webhook_configs: [{url: "http://127.0.0.1:8091/alerts"}]}
    kube_monitoring_probes: ["http://10.89.93.12:8082/ping"]
    container_runtime_registry_mirrors:
      registry.example.org: ["http://10.89.93.20:8092"]
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.93.11, plainkube_zone: a}
        beta: {ansible_host: 10.89.93.12, plainkube_zone: b}
        gamma: {ansible_host: 10.89.93.13, plainkube_zone: c}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
    ingress:
      hosts:
        beta:
        gamma:
    edge:
      hosts:
        front:
          ansible_host: 10.89.93.21
          plainkube_edge_services: [{name: web, kind: http, port: 80}]
    monitoring:
      hosts:
        watch: {ansible_host: 10.89.93.20, lab_suite: trixie}
