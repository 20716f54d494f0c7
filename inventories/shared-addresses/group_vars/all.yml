---
# All variables and their defaults: docs/reference/variables.md.

# Tasks on hosts run as root. Tasks on the controller run as you and never ask for sudo.
ansible_become: true

plainkube_cluster_name: shared-addresses
plainkube_kubernetes_version: "1.37.3"

# Recommended: docs/hardening.md. It needs a user other than root, with sudo.
plainkube_hardening: true

# Free addresses in the hosts' network, outside the range of its DHCP server: docs/shared-addresses.md.
plainkube_api_address: 192.0.2.100
plainkube_ingress_address: 192.0.2.101
plainkube_load_balancer_addresses: [192.0.2.110-192.0.2.119]

# These must not overlap with each other, or with any network that hosts or pods connect to. They cannot be changed later.
plainkube_pod_cidr: 10.244.0.0/16
plainkube_service_cidr: 10.96.0.0/16
