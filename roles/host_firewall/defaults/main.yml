---
# The host firewall, with plainkube_firewall. Documented in meta/argument_specs.yml.
host_firewall_admin_networks: [0.0.0.0/0, "::/0"]
host_firewall_client_networks: [0.0.0.0/0, "::/0"]
host_firewall_pod_clients: []
host_firewall_ports: []
