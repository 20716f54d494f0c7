---
# For each kind of address, the arguments of the program that checks whether this host can serve it.
__shared_addresses_checks:
  api: /run/plainkube-api-proxy/admin.sock
  ingress: "{{ cluster_facts.ingress_instances | plainkube.cluster._compute('ingress_address_check', plainkube_address) }}"
  pool: "http://127.0.0.1:{{ cluster_ports['kube-proxy'].health }}/healthz"

# What may wait for each neighbour that does not answer. With half of the nodes off, that fills half of a socket's default buffer.
__shared_addresses_waiting_bytes: "{{ [4096, 212992 // __cluster_peers.nodes | length] | min }}"

__shared_addresses_interface: "{{ cluster_host_facts['_interface'] | plainkube.cluster._compute('keepalived', 'The name of the interface') }}"
