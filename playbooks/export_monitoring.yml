---
# Writes what your own Prometheus needs for this cluster to a directory on the controller: see docs/monitoring.md.
# Changes: nothing. It writes files on the controller, including a client certificate and its key.
- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars: {__cluster_only_reads: true}

- name: Export the scrape configuration and the alerts
  hosts: _plainkube_first_control_plane
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Export the scrape configuration and the alerts
      ansible.builtin.import_role: {name: plainkube.cluster.export_monitoring, public: true}
