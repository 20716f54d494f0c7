---
- name: Validate the inventory and group the hosts
  ansible.builtin.import_tasks: "{{ lookup('plainkube.cluster._require_versions', 'validate.yml') }}"

- name: Open the sealed state, if there is one
  ansible.builtin.import_tasks: open_state.yml
