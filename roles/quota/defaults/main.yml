---
# Quotas of tenants. Documented in meta/argument_specs.yml.
quota_document: "{{ tenancy_document | default(plainkube_tenants) }}"
quota_file: "{{ tenancy_file | default('') }}"
quota_kubeconfig: "{{ tenancy_kubeconfig | default(cluster_admin_kubeconfig) }}"
quota_on_shrink: "{{ tenancy_on_shrink | default('fail') }}"
quota_force: "{{ tenancy_force | default(false) }}"
quota_delete_namespaces: "{{ tenancy_delete_namespaces | default(false) }}"
quota_confinement: deny
quota_deadline: 30
quota_report_csv: "{{ tenancy_report_csv | default('') }}"
quota_report_junit: "{{ tenancy_report_junit | default('') }}"
