---
# Backs up all local volumes now, or some, and shows what was stored: ansible-playbook plainkube.cluster.backup_volumes -e claim=NAMESPACE/NAME
# With --check it only names the claims. See docs/volumes.md.
# Changes: the stored backups. It runs the commands that pods name for a backup.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Back up local volumes
  hosts: _plainkube_nodes
  gather_facts: false
  order: sorted
  tasks:
    - name: Back up local volumes
      ansible.builtin.import_role: {name: plainkube.cluster.local_volumes, tasks_from: _now, rolespec_validate: false, public: true}
