---
# The host firewall. Documented in meta/argument_specs.yml.
host_firewall_admin_networks: [0.0.0.0/0, "::/0"]
host_firewall_client_networks: [0.0.0.0/0, "::/0"]
host_firewall_pod_clients: []
host_firewall_ports: []
host_firewall_link_local: []
host_firewall_routed_networks: []
