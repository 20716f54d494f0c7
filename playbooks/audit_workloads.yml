---
# Checks the workloads in the cluster against the audit's rules:
#   ansible-playbook plainkube.cluster.audit_workloads -e workload_audit_report_html=audit.html
# It only connects to the API, not to the hosts. It fails if a new finding is as severe as workload_audit_fail_on.
# With workload_audit_manifests, it reads files instead, and needs neither a cluster nor an inventory.
# See docs/audit.md.
# Changes: nothing. It writes the reports that you ask for on the controller.
- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: included/require_work.yml
  vars:
    __cluster_needed_group: "{{ '' if workload_audit_manifests | default([]) else 'all' }}"

- name: Audit the workloads
  hosts: "{{ lookup('plainkube.cluster._compute', 'cluster_groups') if groups.all else 'localhost' }}"
  strategy: linear
  gather_facts: false
  order: sorted
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Open the sealed state, if there is one
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: open_state, rolespec_validate: false, public: true}
      when: not (workload_audit_manifests | default([]))
    - name: Audit every workload
      ansible.builtin.import_role: {name: plainkube.cluster.workload_audit, public: true}
