---
- name: Warn about this old name
  plainkube.cluster._step:
    do: old_names
    old: The role dns_cache
    new: plainkube.cluster.node_dns
    inputs_of: node_dns
  run_once: true

- name: Run the role node_dns
  ansible.builtin.import_role: {name: plainkube.cluster.node_dns, public: true, rolespec_validate: false}
