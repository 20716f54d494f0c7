---
# Common settings of all ingress controllers. Documented in meta/argument_specs.yml.
ingress_controller_name: "{{ plainkube_ingress }}"
ingress_controller_instances: "{{ cluster_facts.ingress_instances }}"
ingress_controller_labels: "{{ {'app.kubernetes.io/name': ingress_controller_name, 'app.kubernetes.io/managed-by': 'plainkube'} }}"
ingress_controller_termination_seconds: 330
