---
# All variables and their defaults: docs/reference/variables.md.

ansible_user: admin
ansible_become: true

plainkube_cluster_name: ha
plainkube_kubernetes_version: "1.37.1"

# Inside the cluster every host finds all API servers by itself. This name is for people outside: a DNS name or load balancer.
plainkube_api_names:
  - k8s.example.org

# Must be apart from each other and from every network that hosts or pods talk to. They cannot be changed later.
plainkube_pod_cidr: 10.244.0.0/16
plainkube_service_cidr: 10.96.0.0/16
