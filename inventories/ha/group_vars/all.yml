---
# All variables and their defaults: docs/reference/variables.md.

# Tasks on hosts run as root. Tasks on the controller run as you and never ask for sudo.
ansible_become: true

plainkube_cluster_name: ha
plainkube_kubernetes_version: "1.37.3"

# Recommended: docs/hardening.md. It needs a user other than root, with sudo.
plainkube_hardening: true
# Recommended: docs/monitoring.md. Without receivers, nobody is notified.
plainkube_monitoring: true
kube_monitoring_receivers: []

# Hosts in the cluster find all API servers by themselves. This name is for external clients: a DNS name or load balancer.
plainkube_api_names:
  - k8s.example.org

# These must not overlap with each other, or with any network that hosts or pods connect to. They cannot be changed later.
plainkube_pod_cidr: 10.244.0.0/16
plainkube_service_cidr: 10.96.0.0/16
