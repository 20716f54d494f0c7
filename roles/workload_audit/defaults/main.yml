---
# The audit of workloads. Documented in meta/argument_specs.yml.
workload_audit_kubeconfig: "{{ cluster_admin_kubeconfig }}"
workload_audit_manifests: []
workload_audit_manifests_namespace: default
workload_audit_cluster_name: "{{ 'Manifests' if workload_audit_manifests else plainkube_cluster_name }}"
workload_audit_rules: []
workload_audit_exemptions: []
workload_audit_namespaces: []
workload_audit_exclude_namespaces: []
workload_audit_fail_on: high
workload_audit_baseline: ""
workload_audit_write_baseline: false
workload_audit_report_html: ""
workload_audit_report_json: ""
workload_audit_report_junit: ""
workload_audit_report_sarif: ""
