---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Prepare the host if this role runs alone
  ansible.builtin.include_role: {name: plainkube.cluster.host, tasks_from: _alone, rolespec_validate: false}
  when: __cluster_prepared is undefined
  # site.yml skips it on all hosts. Doing that once saves a process for each of the others.
  run_once: "{{ __cluster_skips_idle is defined }}"

# Its packet rules keep other listeners from answering in the pool, so it comes before the addresses, and goes after them.
- name: Give Services the addresses of the pool
  ansible.builtin.import_role: &pool {name: plainkube.cluster.load_balancer, tasks_from: _on_nodes, rolespec_validate: false, public: true}
  when: __cluster_pool_is_on_nodes

# These first: a new host that hears no announcements would take the addresses too.
- name: Update or remove keepalived for the shared addresses, one host at a time
  plainkube.cluster._component: &keepalived
    name: shared-addresses
    take_turns: "nodes of {{ plainkube_cluster_name }}"
  when: "'shared-addresses' in __cluster_found"

- name: Start keepalived for the shared addresses
  plainkube.cluster._component: *keepalived
  when: "'shared-addresses' not in __cluster_found"

- name: Stop giving Services the addresses of the former pool
  ansible.builtin.import_role: *pool
  when: not __cluster_pool_is_on_nodes and 'node-pool' in __cluster_found
