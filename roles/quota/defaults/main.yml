---
# Quotas of tenants. Documented in meta/argument_specs.yml.
quota_document: "{{ plainkube_tenants }}"
quota_file: ""
quota_kubeconfig: "{{ cluster_admin_kubeconfig }}"
quota_on_shrink: fail
quota_force: false
quota_delete_namespaces: false
quota_confinement: deny
quota_deadline: 30
quota_report_csv: ""
quota_report_junit: ""
