---
# Gets the cluster's keys out of a backup, after the loss of the state directory and of all etcd hosts:
#
#   ansible-playbook plainkube.cluster.restore_keys [-e etcd_restore_snapshot=FILE]
#
# It needs plainkube_state_passphrase, takes the newest backup by default, and names the commands that follow. See docs/restore.md.
# Changes: the state directory. With a repository, it installs restic and etcd-backup on one etcd host.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Get the keys out of a backup
  hosts: _plainkube_etcd[0]
  gather_facts: false
  tasks:
    - name: Get the keys out of a backup
      ansible.builtin.import_role: {name: plainkube.cluster.etcd_backup, tasks_from: _keys, rolespec_validate: false, public: true}
      vars: {__etcd_backup_with_keys: "{{ etcd_restore_snapshot | default('') | string }}"}
