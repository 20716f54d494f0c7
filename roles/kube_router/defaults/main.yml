---
# kube-router as pod firewall, pod network, or both. Documented in meta/argument_specs.yml.
kube_router_firewall: "{{ plainkube_network_policy }}"
kube_router_routes: "{{ plainkube_network == 'kube_router' }}"
kube_router_as_number: "{{ plainkube_bgp_as_number }}"
kube_router_peers: "{{ plainkube_bgp_peers }}"
kube_router_tunnel: "{{ plainkube_bgp_tunnel }}"
kube_router_mtu: "{{ plainkube_pod_mtu }}"
kube_router_closed_until_known: true
kube_router_sync_seconds: 60
# With routes, these come from the role network. Without them, pods would lose their network.
kube_router_start_commands: >-
  {{ undef('here kube-router is the pod network, so run the role network instead of kube_router') if kube_router_routes | bool else [] }}
kube_router_start_files: []
kube_router_memory_limit: 512M
kube_router_cpu_limit: 100%
kube_router_extra_arguments: {}
kube_router_certificate_days: "{{ plainkube_certificate_days }}"
