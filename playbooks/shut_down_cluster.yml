---
# Backs the cluster up, stops its pods in order, and powers all hosts off: ansible-playbook plainkube.cluster.shut_down_cluster -e confirm=NAME
# With --check it only shows its plan. To start the cluster again, power the hosts on in any order: docs/hosts.md.
# Changes: the stored backups. It stops all pods, and powers the hosts off.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Run the preflight checks
  ansible.builtin.import_playbook: included/preflight.yml
  vars: {__cluster_keeps_versions: true}

- name: Shut the cluster down
  hosts: _plainkube_and_edge
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Shut the cluster down
      ansible.builtin.import_role: {name: plainkube.cluster.shut_down, public: true}
