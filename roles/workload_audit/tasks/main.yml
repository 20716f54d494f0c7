---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Name the files that this AWX job will lose
  plainkube.cluster._step:
    do: job_files
    inputs: "{{ __workload_audit_reports + (['workload_audit_baseline'] if workload_audit_write_baseline | bool else []) }}"
  vars:
    __workload_audit_reports: [workload_audit_report_html, workload_audit_report_json, workload_audit_report_junit, workload_audit_report_sarif]
  run_once: true
  when: awx_job_id is defined

- name: Check that no removed variable is set
  plainkube.cluster._step: {do: old_names, foreign: "{{ plainkube_foreign_variables }}"}
  run_once: true

- name: Audit every workload
  plainkube.cluster.workload_audit:
    kubeconfig: "{{ omit if workload_audit_manifests else workload_audit_kubeconfig }}"
    manifests: "{{ workload_audit_manifests }}"
    manifests_namespace: "{{ workload_audit_manifests_namespace }}"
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
      sarif: "{{ workload_audit_report_sarif or omit }}"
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
  loop: "{{ __workload_audit_result.findings | plainkube.cluster._compute('finding_lines') }}"
  loop_control: {loop_var: __workload_audit_finding, label: "{{ __workload_audit_finding | split(':') | first }}"}
  run_once: true
