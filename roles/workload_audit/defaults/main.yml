---
# The audit of workloads. Documented in meta/argument_specs.yml.
workload_audit_kubeconfig: "{{ audit_kubeconfig | default(cluster_admin_kubeconfig) }}"
workload_audit_manifests: []
workload_audit_manifests_namespace: default
workload_audit_cluster_name: "{{ audit_cluster_name | default('Manifests' if workload_audit_manifests else plainkube_cluster_name) }}"
workload_audit_rules: "{{ audit_rules | default([]) }}"
workload_audit_exemptions: "{{ audit_exemptions | default([]) }}"
workload_audit_namespaces: "{{ audit_namespaces | default([]) }}"
workload_audit_exclude_namespaces: "{{ audit_exclude_namespaces | default([]) }}"
workload_audit_fail_on: "{{ audit_fail_on | default('high') }}"
workload_audit_baseline: "{{ audit_baseline | default('') }}"
workload_audit_write_baseline: "{{ audit_write_baseline | default(false) }}"
workload_audit_report_html: "{{ audit_report_html | default('') }}"
workload_audit_report_json: "{{ audit_report_json | default('') }}"
workload_audit_report_junit: "{{ audit_report_junit | default('') }}"
workload_audit_report_sarif: ""
