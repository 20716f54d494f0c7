---
# Installs the distribution's updates, and reboots the hosts that need it: ansible-playbook plainkube.cluster.maintain_hosts
# One host at a time, each in one drain, and etcd's leader last. With --check it only shows its plan: docs/hosts.md.
# Changes: packages on the hosts. It drains and reboots them one at a time.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Run the preflight checks
  ansible.builtin.import_playbook: included/preflight.yml
  vars: {__cluster_keeps_versions: true}

- name: Plan the maintenance
  hosts: _plainkube_and_edge
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Plan the maintenance
      ansible.builtin.import_role: {name: plainkube.cluster.maintain, public: true}
    - name: Queue the hosts
      ansible.builtin.import_role: {name: plainkube.cluster.maintain, tasks_from: _queue, rolespec_validate: false, public: true}

- name: Maintain the hosts
  hosts: "{{ groups['_plainkube_next'] | default('all:!all') }}"
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Maintain the host
      ansible.builtin.import_role: {name: plainkube.cluster.maintain, tasks_from: _host, rolespec_validate: false, public: true}
