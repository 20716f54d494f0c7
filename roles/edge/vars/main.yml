---
__edge_folder: /etc/plainkube/edge
__edge_socket: /run/plainkube-edge/admin.sock
__edge_state_file: /var/lib/edge-backends/servers.state
__edge_status_file: /run/edge-backends/status.json
__edge_log: /dev/log

# HAProxy's timeouts. edge_timeouts overrides them.
__edge_timeouts:
  connect: 3s
  client: 10m
  server: 10m
  http-request: 30s
  http-keep-alive: 75s
  queue: 30s
  check: 3s
  tunnel: 1h
__edge_effective_timeouts: "{{ __edge_timeouts | combine(edge_timeouts) }}"

# Mozilla's intermediate list with OpenSSL's names. TLS 1.3 selects its own.
__edge_ciphers:
  - ECDHE-ECDSA-AES128-GCM-SHA256
  - ECDHE-RSA-AES128-GCM-SHA256
  - ECDHE-ECDSA-AES256-GCM-SHA384
  - ECDHE-RSA-AES256-GCM-SHA384
  - ECDHE-ECDSA-CHACHA20-POLY1305
  - ECDHE-RSA-CHACHA20-POLY1305

__edge_has_address: "{{ edge_address | length > 0 }}"
__edge_first_host: "{{ cluster_facts.topology.edge[0].name | default('') }}"
__edge_peers: "{{ __cluster_peers.edge | rejectattr('name', 'equalto', inventory_hostname) | map(attribute='address') | list }}"
__edge_own_proxy: {name: haproxy, socket: "{{ __edge_socket }}", file: "{{ __edge_folder }}/haproxy.cfg", weight: -100}
__edge_pool_proxy: {name: pool, socket: "{{ __cluster_pool_socket }}", file: /etc/plainkube/load-balancer/listeners.cfg, weight: -50}
__edge_proxies: "{{ [__edge_own_proxy] + ([__edge_pool_proxy] if __cluster_address_pool else []) }}"
# The first healthy host by name has the shared address.
__edge_priority: "{{ 100 - (__cluster_peers.edge | map(attribute='name') | list).index(inventory_hostname) if cluster_is_edge else 100 }}"

__edge_cluster_services: "{{ edge_services | selectattr('backends', 'equalto', 'cluster_service') | list }}"
__edge_namespaces: "{{ __edge_cluster_services | map(attribute='namespace') | unique | sort }}"

__edge_backends:
  servers: "{{ cluster_facts.api_servers }}"
  ca: "{{ __edge_folder }}/ca.crt"
  certificate: "{{ __edge_folder }}/edge-backends.crt"
  key: "{{ __edge_folder }}/edge-backends.key"
  socket: "{{ __edge_socket }}"
  state_file: "{{ __edge_state_file }}"
  status_file: "{{ __edge_status_file }}"
  haproxy_file: "{{ __edge_folder }}/haproxy.cfg"
  # Data from the cluster is validated against these.
  nodes: "{{ __cluster_peers.nodes }}"
  pod_networks: "{{ cluster_facts.pod_cidrs }}"
  backends: "{{ edge_services | selectattr('dynamic') | map(attribute='watched') | list }}"

# The certificates for clients, read on the controller, and unused ones to be removed.
__edge_certificate_files: "{{ lookup('plainkube.cluster._compute', 'edge_certificates', *edge_services, there=__edge_there.stdout_lines) }}"
