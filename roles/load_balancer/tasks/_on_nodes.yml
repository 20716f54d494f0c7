---
# For the role shared_addresses, in a cluster without edge hosts.
- name: Apply or remove the rights of node-pool
  plainkube.cluster._objects:
    name: load-balancer
    from_records: true
  when: "'first_control_plane' in cluster_kinds"

# Nodes would go on intercepting packets to these addresses, whoever gets them next.
- name: Take the addresses of the former pool from their Services
  plainkube.cluster._step: {do: addresses.withdraw}
  when: "'first_control_plane' in cluster_kinds and not __cluster_pool_is_on_nodes"

- name: Run or remove node-pool, which gives Services an address
  plainkube.cluster._component:
    name: node-pool
    take_turns: "nodes of {{ plainkube_cluster_name }}"
