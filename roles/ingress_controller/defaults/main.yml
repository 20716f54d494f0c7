---
# Common settings of all ingress controllers. Documented in meta/argument_specs.yml.
ingress_controller_instances: "{{ cluster_facts.ingress_instances }}"
ingress_controller_termination_seconds: 330
ingress_controller_strict_instances: []
ingress_controller_reserved_hosts: []
ingress_controller_https_redirect: true
ingress_controller_log_queries: false
