---
__load_balancer_is_on: "{{ plainkube_load_balancer_addresses | length > 0 and not __cluster_pool_is_on_nodes }}"
__load_balancer_user: "plainkube:load-balancer"
__load_balancer_ports: "{{ cluster_ports['load-balancer'].listeners.split('-') | map('int') | list }}"
__load_balancer_socket: "{{ __cluster_pool_socket }}"
__load_balancer_state_file: /var/lib/plainkube-load-balancer/servers.state

__load_balancer_configuration:
  servers: "{{ cluster_facts.api_servers }}"
  ca: /etc/plainkube/load-balancer/ca.crt
  certificate: /etc/plainkube/load-balancer/client.crt
  key: /etc/plainkube/load-balancer/client.key
  socket: "{{ __load_balancer_socket }}"
  state_file: "{{ __load_balancer_state_file }}"
  listeners_file: /var/lib/plainkube-load-balancer/listeners.json
  ports: "{{ __load_balancer_ports }}"
  pool: "{{ __cluster_address_pool }}"
  reserved: "{{ load_balancer_reserved | plainkube.cluster._compute('text_values') }}"
  hold_hours: "{{ load_balancer_hold_hours | int }}"
  shared_address: "{{ plainkube_edge_address }}"
  reach: "{{ load_balancer_reach }}"
  # Data from the cluster is validated against these.
  nodes: "{{ __cluster_peers.nodes }}"
  pod_network: "{{ plainkube_pod_cidr }}"
  node_prefix: "{{ plainkube_node_cidr_size }}"

__load_balancer_node_configuration:
  servers: ["{{ cluster_facts.api_endpoint }}"]
  ca: /etc/kubernetes/pki/ca.crt
  certificate: /etc/plainkube/node-pool/client.crt
  key: /etc/plainkube/node-pool/client.key
  pool: "{{ __cluster_address_pool }}"
  reserved: "{{ load_balancer_reserved | plainkube.cluster._compute('text_values') }}"
  hold_hours: "{{ load_balancer_hold_hours | int }}"
  shared_address: "{{ __cluster_address_pool | first | default('') }}"
  node: "{{ inventory_hostname }}"
  folder: "{{ __cluster_address_folder }}"
