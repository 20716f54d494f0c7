---
- name: Warn about this old name
  plainkube.cluster._step:
    do: old_names
    old: The role node_base
    new: each role of a node, which installs its own binaries and certificates
  run_once: true

# A parameter of this role would not reach the others.
- name: Pass the lifetime of certificates on to the roles of the node
  ansible.builtin.set_fact:
    node_base_certificate_days: "{{ node_base_certificate_days }}"
  when: node_base_certificate_days is defined
