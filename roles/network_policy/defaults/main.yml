---
# Enforcement of NetworkPolicies on a node. Documented in meta/argument_specs.yml.
network_policy_enabled: "{{ cluster_facts.enforces_policies }}"
