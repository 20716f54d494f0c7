---
# Descriptions of a running cluster. Documented in meta/argument_specs.yml.
explain_service: ""
explain_only_host: all
explain_kubeconfig: "{{ cluster_admin_kubeconfig }}"
explain_dns_servers: "{{ cluster_facts.dns_addresses }}"
