---
- name: Stop with the new name of this playbook
  ansible.builtin.import_playbook: included/renamed.yml
  vars: {cluster_renamed_playbook: explain_service.yml}
