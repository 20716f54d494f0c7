---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Name the files that this AWX job will lose
  plainkube.cluster._step:
    do: job_files
    inputs: [ingress_audit_report_html, ingress_audit_report_json, ingress_audit_report_junit, ingress_audit_report_sarif, ingress_audit_report_folder]
  run_once: true
  when: awx_job_id is defined

- name: Audit every Ingress
  plainkube.cluster.ingress_audit:
    kubeconfig: "{{ omit if ingress_audit_manifests else ingress_audit_kubeconfig }}"
    manifests: "{{ ingress_audit_manifests }}"
    manifests_namespace: "{{ ingress_audit_manifests_namespace }}"
    cluster_name: "{{ ingress_audit_cluster_name }}"
    namespaces: "{{ ingress_audit_namespaces }}"
    secrets: "{{ ingress_audit_secrets }}"
    expiry_days: "{{ ingress_audit_expiry_days }}"
    allow_snippets: "{{ ingress_audit_allow_snippets }}"
    allow_cross_namespace: "{{ ingress_audit_allow_cross_namespace }}"
    destination: "{{ ingress_audit_destination }}"
    compare: "{{ ingress_audit_compare }}"
    in_front: "{{ ingress_audit_in_front }}"
    configured_options: "{{ ingress_audit_configured_options }}"
    controllers: "{{ ingress_audit_controllers }}"
    fail_on: "{{ ingress_audit_fail_on }}"
    reports:
      html: "{{ ingress_audit_report_html or omit }}"
      json: "{{ ingress_audit_report_json or omit }}"
      junit: "{{ ingress_audit_report_junit or omit }}"
      sarif: "{{ ingress_audit_report_sarif or omit }}"
    report_folder: "{{ ingress_audit_report_folder or omit }}"
  delegate_to: localhost
  run_once: true
  register: __ingress_audit_result
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false

- name: Show the result
  ansible.builtin.debug:
    var: __ingress_audit_result.summary
  run_once: true

# One result for each, because AWX shows only the beginning of a long one.
- name: List the new findings
  ansible.builtin.debug:
    msg: "{{ __ingress_audit_finding }}"
  loop: "{{ __ingress_audit_result.findings | plainkube.cluster._compute('finding_lines') }}"
  loop_control: {loop_var: __ingress_audit_finding, label: "{{ __ingress_audit_finding | split(':') | first }}"}
  run_once: true
