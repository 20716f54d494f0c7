---
# Moves a local volume to another node, or all volumes away from one. It needs no backup repository:
#
#   ansible-playbook plainkube.cluster.move_volume -e claim=NAMESPACE/NAME -e to=HOST
#   ansible-playbook plainkube.cluster.move_volume -e host=HOST
#
# With --check it only shows its plan. If it was interrupted, run it again: docs/volumes.md.
# Changes: the volume of each claim. Its pods stop for some seconds, and the former files stay.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Compare the inventory with the cluster's record
  ansible.builtin.import_playbook: included/compare.yml

- name: Move local volumes
  hosts: _plainkube_first_control_plane
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Move local volumes
      ansible.builtin.import_role: {name: plainkube.cluster.local_volumes, tasks_from: _move, rolespec_validate: false, public: true}
