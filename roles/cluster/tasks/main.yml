---
- name: Validate the inventory and group the hosts
  ansible.builtin.import_tasks: validate.yml

- name: Open the sealed state, if there is one
  ansible.builtin.import_tasks: open_state.yml
