---
__host_firewall_site:
  admins: "{{ host_firewall_admin_networks }}"
  clients: "{{ host_firewall_client_networks }}"
  pod_clients: "{{ host_firewall_pod_clients }}"
  peers: "{{ plainkube_bgp_peers | map(attribute='address') | list }}"
  ports: "{{ host_firewall_ports }}"
