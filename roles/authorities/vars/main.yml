---
# If one of these hosts already belongs to a cluster, no new keys are created.
__authorities_hosts: "{{ (cluster_facts.topology.all + cluster_facts.topology.edge) | map(attribute='name') | list }}"

__authorities_secrets_exist: >-
  {{ (authorities_state_dir | expanduser ~ '/secrets/service-account.key') is exists
     and (authorities_state_dir | expanduser ~ '/secrets/encryption-key') is exists }}
