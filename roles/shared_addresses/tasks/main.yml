---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Prepare the host if this role runs alone
  ansible.builtin.include_role: {name: plainkube.cluster.host, tasks_from: _alone, rolespec_validate: false}
  when: __cluster_prepared is undefined

- name: Apply or remove the rights with which nodes give Services an address
  plainkube.cluster.objects:
    name: load-balancer
    from_records: true
  when: "'first_control_plane' in cluster_kinds and (__cluster_pool_is_on_nodes or __shared_addresses_pool_leaves)"

# Nodes would go on intercepting packets to these addresses, whoever gets them next.
- name: Take the addresses of the former pool from their Services
  plainkube.cluster._step: {do: addresses.withdraw}
  when: "'first_control_plane' in cluster_kinds and __shared_addresses_pool_leaves"

# These first: a new host that hears no announcements would take the addresses too.
- name: Update or remove keepalived for the shared addresses, one host at a time
  plainkube.cluster.component: &components
    name: [node-pool, shared-addresses]
    take_turns: "nodes of {{ plainkube_cluster_name }}"
  when: "'shared-addresses' in __cluster_found"

- name: Start keepalived for the shared addresses
  plainkube.cluster.component: *components
  when: "'shared-addresses' not in __cluster_found"
