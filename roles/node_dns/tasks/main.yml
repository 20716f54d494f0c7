---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Run the node-local DNS cache
  plainkube.cluster._component:
    name: node-dns
    state: present
    take_turns: "nodes of {{ plainkube_cluster_name }}"
    at_once: growing
