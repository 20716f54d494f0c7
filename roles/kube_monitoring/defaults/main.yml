---
# Prometheus and Alertmanager. Documented in meta/argument_specs.yml.
kube_monitoring_receivers: []
kube_monitoring_routes: []
kube_monitoring_heartbeat_url: ""
kube_monitoring_probes: []
kube_monitoring_registries: "{{ lookup('plainkube.cluster._monitoring', 'registries') }}"
kube_monitoring_rule_groups: []
kube_monitoring_url: "http://localhost:{{ cluster_ports.prometheus.http }}"
kube_monitoring_retention_days: 15
kube_monitoring_retention_gib: 10
kube_monitoring_certificate_days: "{{ plainkube_certificate_days }}"
