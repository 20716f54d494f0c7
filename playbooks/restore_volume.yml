---
# Restores a local volume from its backup:
#
#   ansible-playbook plainkube.cluster.restore_volume -e claim=NAMESPACE/NAME -e confirm=NAME
#   ... -e snapshot=ID or TIME        another backup than the newest
#   ... -e to=HOST                    on this node
#
# With --check it only shows its plan. If it was interrupted, run it again: docs/volumes.md.
# Changes: the volume of each claim. Its pods restart with the data of the backup, and the former files stay.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Compare the inventory with the cluster's record
  ansible.builtin.import_playbook: included/compare.yml

- name: Restore local volumes
  hosts: _plainkube_first_control_plane
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Restore local volumes
      ansible.builtin.import_role: {name: plainkube.cluster.local_volumes, tasks_from: _restore, rolespec_validate: false, public: true}
