---
__host_firewall_site:
  admins: "{{ host_firewall_admin_networks }}"
  clients: "{{ host_firewall_client_networks }}"
  pod_clients: "{{ host_firewall_pod_clients }}"
  routed: "{{ host_firewall_routed_networks }}"
  link_local: "{{ host_firewall_link_local }}"
  shared: ["{{ plainkube_api_address }}", "{{ plainkube_ingress_address }}", "{{ plainkube_edge_address }}"]
  services: "{{ cluster_facts.service_cidrs }}"
  peers: "{{ plainkube_bgp_peers | map(attribute='address') | list }}"
  ports: "{{ host_firewall_ports }}"
