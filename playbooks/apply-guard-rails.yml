---
- name: Warn about the old name of this playbook
  ansible.builtin.import_playbook: included/renamed.yml
  vars: {__cluster_new_playbook: apply_guard_rails.yml}

- name: Run the playbook under its new name
  ansible.builtin.import_playbook: apply_guard_rails.yml
