---
# The role reset needs the facts of the cluster that still had this host. The next validation replaces them.
- name: Load the facts of the cluster from before the removal
  ansible.builtin.set_fact:
    cluster_facts: "{{ cluster_facts['_leaving'].facts }}" # noqa: var-naming[no-role-prefix]

- name: Reset the host
  ansible.builtin.include_role: {name: plainkube.cluster.reset}
  vars:
    reset_confirm: "{{ remove_node_confirm }}"
    reset_remove_state: false
    # The plan has proven its identity, and etcd no longer counts on it.
    reset_unverified_hosts: ["{{ inventory_hostname }}"]
