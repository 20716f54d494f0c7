---
- name: Warn about the old name of this playbook
  ansible.builtin.import_playbook: included/renamed.yml
  vars: {__cluster_new_playbook: replace_etcd_member.yml}

- name: Run the playbook under its new name
  ansible.builtin.import_playbook: replace_etcd_member.yml
  vars:
    etcd_replace_confirm: "{{ etcd_restore_confirm | default(confirm | default('', true)) }}"
