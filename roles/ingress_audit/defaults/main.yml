---
# The audit of Ingresses. Documented in meta/argument_specs.yml.
ingress_audit_kubeconfig: "{{ cluster_admin_kubeconfig }}"
ingress_audit_manifests: []
ingress_audit_manifests_namespace: default
ingress_audit_cluster_name: "{{ 'Manifests' if ingress_audit_manifests else plainkube_cluster_name }}"
ingress_audit_namespaces: []
ingress_audit_secrets: certificates
ingress_audit_expiry_days: 21
ingress_audit_allow_snippets: false
ingress_audit_allow_cross_namespace: false
ingress_audit_destination: "{{ 'nginx' if plainkube_ingress == 'nginx' else 'traefik' }}"
ingress_audit_compare: false
ingress_audit_in_front: >-
  {{ 'unknown' if not cluster_facts.topology.edge
     else 'proxy_protocol' if __ingress_audit_sends_addresses and __ingress_audit_sends_addresses is all
     else 'proxy' }}
ingress_audit_configured_options: []
ingress_audit_controllers: >-
  {{ ['k8s.io/ingress-nginx'] + cluster_facts.ingress_instances | selectattr('ingress_nginx') | map(attribute='ingress_nginx_controller') | list }}
ingress_audit_fail_on: never
ingress_audit_report_html: ""
ingress_audit_report_json: ""
ingress_audit_report_junit: ""
ingress_audit_report_sarif: ""
ingress_audit_report_folder: ""
