---
# Shows the state of the cluster on one screen, also with hosts or the API down: ansible-playbook plainkube.cluster.status
# It fails unless the cluster is well. -e status_report_json=FILE also writes the state as JSON.
# See docs/status.md.
# Changes: nothing. It writes the report that you ask for on the controller.
- name: Show the state of the cluster
  # One play without the validation, which would take as long as all the rest.
  hosts: "{{ lookup('plainkube.cluster._compute', 'require_work', 'all') and lookup('plainkube.cluster._compute', 'cluster_groups') }}"
  strategy: linear
  gather_facts: false
  order: sorted
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Check the versions of Python and ansible-core
      ansible.builtin.import_tasks: "{{ lookup('plainkube.cluster._require_versions', 'included/tasks/none.yml') }}"
    - name: Compute the cluster's facts
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: facts, rolespec_validate: false, public: true}
    - name: Show the state of the cluster
      ansible.builtin.import_role: {name: plainkube.cluster.status, rolespec_validate: false, public: true}
