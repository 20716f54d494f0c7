---
# Backs up etcd now instead of waiting for its timer, and shows what was stored: ansible-playbook plainkube.cluster.backup_etcd
# It runs on all etcd hosts, so it also works if one is down. The first host stores a backup, and the others find it.
# See docs/backups.md.
# Changes: the stored backups. It adds one, and removes old ones as the timer does.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Back up etcd
  hosts: _plainkube_etcd
  gather_facts: false
  order: sorted
  tasks:
    - name: Back up etcd and show the snapshot
      ansible.builtin.import_role: {name: plainkube.cluster.etcd_backup, tasks_from: now, public: true}
