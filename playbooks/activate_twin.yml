---
# Starts the workloads that a twin (standby cluster) has held: ansible-playbook plainkube.cluster.activate_twin -e confirm=NAME
# Add its workers with site.yml first. It refuses while production runs. With --check it only shows what would start: docs/twin.md.
# Changes: workloads in the twin, which cannot be refreshed afterwards.
- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Compare the inventory with the cluster's record
  ansible.builtin.import_playbook: included/compare.yml

- name: Activate the twin
  hosts: _plainkube_first_control_plane
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Activate the twin
      ansible.builtin.import_role: {name: plainkube.cluster.twin, tasks_from: activate, public: true}
