---
# Replaces the CAs, the signer, the service-account key and the encryption key of a running cluster:
#
#   ansible-playbook plainkube.cluster.rotate_keys -e confirm=NAME
#
# With --check it only shows its plan. After a pause, a failure or a killed run, the same command goes on: docs/certificates.md.
# Changes: keys and certificates on the hosts and in the state directory. It restarts the services that use them.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars: {__cluster_lost: "{{ rotate_keys_lost_hosts | default([]) }}"}

- name: Run the preflight checks
  ansible.builtin.import_playbook: included/preflight.yml
  vars: &recovering {__cluster_recovering: "{{ rotate_keys_lost | default(false) | bool }}", __cluster_keeps_versions: true}

- name: Rotate the keys
  hosts: _plainkube_and_edge
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  # Each stage runs preflight again.
  vars: *recovering
  tasks:
    - name: Plan the rotation
      ansible.builtin.import_role: {name: plainkube.cluster.rotate_keys, public: true}
    - name: Run the stages
      ansible.builtin.import_role: {name: plainkube.cluster.rotate_keys, tasks_from: _run, rolespec_validate: false, public: true}
    - name: Name the lost hosts that are left to remove
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _name_lost, rolespec_validate: false, public: true}
