---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# With an ignored audit_kubeconfig, the report would be about the wrong cluster.
- name: Check that no variable has its old name
  ansible.builtin.assert:
    that: __workload_audit_old_names | length == 0
    fail_msg: "Rename {{ __workload_audit_old_names | join(', ') }} to workload_{{ __workload_audit_old_names | join(', workload_') }}."
    quiet: true
  vars:
    __workload_audit_old_names: >-
      {{ query('ansible.builtin.varnames', '^workload_audit_') | map('replace', 'workload_', '', 1)
         | intersect(query('ansible.builtin.varnames', '^audit_')) }}
  run_once: true

- name: Audit every workload
  plainkube.cluster.workload_audit:
    kubeconfig: "{{ workload_audit_kubeconfig }}"
    cluster_name: "{{ workload_audit_cluster_name }}"
    rules: "{{ workload_audit_rules }}"
    exemptions: "{{ workload_audit_exemptions }}"
    namespaces: "{{ workload_audit_namespaces }}"
    exclude_namespaces: "{{ workload_audit_exclude_namespaces }}"
    fail_on: "{{ workload_audit_fail_on }}"
    baseline: "{{ workload_audit_baseline or omit }}"
    write_baseline: "{{ workload_audit_write_baseline }}"
    reports:
      html: "{{ workload_audit_report_html or omit }}"
      json: "{{ workload_audit_report_json or omit }}"
      junit: "{{ workload_audit_report_junit or omit }}"
  delegate_to: localhost
  run_once: true
  register: __workload_audit_result
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false

- name: Show the result
  ansible.builtin.debug:
    msg:
      looked_at: "{{ __workload_audit_result.looked_at }}"
      findings: "{{ __workload_audit_result.summary.by_severity }}"
      resolved: "{{ __workload_audit_result.summary.resolved }}"
  run_once: true

# One result for each, because AWX shows only the beginning of a long one.
- name: List the new findings
  ansible.builtin.debug:
    msg: "{{ __workload_audit_finding }}"
  loop: "{{ __workload_audit_result.findings | plainkube.cluster._finding_lines }}"
  loop_control: {loop_var: __workload_audit_finding, label: "{{ __workload_audit_finding | split(':') | first }}"}
  run_once: true
