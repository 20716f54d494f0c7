---
# Upgrades Kubernetes by one minor release, or to another patch release:
#
#   ansible-playbook plainkube.cluster.upgrade_cluster -e plainkube_kubernetes_version=VERSION
#
# With --check it only shows its plan. After a pause, a failure or a killed run, the same command goes on: docs/upgrade.md.
# Changes: Kubernetes on all nodes. It restarts the control plane, and drains nodes for a minor release.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Run the preflight checks
  ansible.builtin.import_playbook: included/preflight.yml
  vars: {__cluster_upgrading: true, __cluster_keeps_versions: true}

- name: Plan the upgrade, and upgrade the control plane
  hosts: _plainkube_hosts
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Plan the upgrade
      ansible.builtin.import_role: {name: plainkube.cluster.upgrade, public: true}
    - name: Upgrade the control plane
      ansible.builtin.import_role: {name: plainkube.cluster.upgrade, tasks_from: _control_plane, rolespec_validate: false, public: true}

- name: Upgrade the nodes
  hosts: "{{ groups['_plainkube_next'] | default('all:!all') }}"
  gather_facts: false
  serial: "{{ hostvars[groups['_plainkube_next'][0]]['__upgrade_plan'].batch_sizes if '_plainkube_next' in groups else 1 }}"
  any_errors_fatal: true
  tasks:
    - name: Upgrade a batch of nodes
      ansible.builtin.import_role: {name: plainkube.cluster.upgrade, tasks_from: _nodes, rolespec_validate: false, public: true}

- name: Verify the cluster
  hosts: _plainkube_hosts
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Verify the cluster and show the result
      ansible.builtin.import_role: {name: plainkube.cluster.upgrade, tasks_from: _end, rolespec_validate: false, public: true}
