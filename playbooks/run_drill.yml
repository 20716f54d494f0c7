---
# Injects a fault into a healthy cluster, and checks a hypothesis about it:
#
#   ansible-playbook plainkube.cluster.run_drill -e drill_name=etcd-leader-killed -e confirm=NAME
#
# With --check it only shows its plan. Hosts roll the fault back by themselves, also if this run is killed: docs/drills.md.
# Changes: the running cluster, which has a real fault for a limited time.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Run the preflight checks
  ansible.builtin.import_playbook: included/preflight.yml

- name: Run the drill
  hosts: _plainkube_hosts
  strategy: linear
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Run the drill
      ansible.builtin.import_role: {name: plainkube.cluster.drill, public: true}
