---
# The pod network. Documented in meta/argument_specs.yml.
network_kind: "{{ plainkube_network }}"
network_backend: "{{ plainkube_network_backend }}"
network_direct_routing: false
network_manifests: []
network_own_deadline: "{{ 300 if network_manifests | length > 0 or __cluster_has_early_applications else 20 }}"
network_address: "{{ plainkube_address }}"
network_address_ipv6: "{{ plainkube_address_ipv6 }}"
network_mtu: "{{ plainkube_pod_mtu }}"
network_masquerade: true
network_bridge_name: cni0
network_certificate_days: "{{ plainkube_certificate_days }}"
