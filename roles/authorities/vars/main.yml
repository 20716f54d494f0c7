---
# If one of these hosts already belongs to a cluster, no new keys are created.
__authorities_hosts: "{{ cluster_facts.topology.kinds | list }}"

__authorities_signer: "{{ authorities_state_dir | expanduser }}/pki/signer.crt"
__authorities_signer_in_use: "{{ lookup('ansible.builtin.vars', authorities_host_facts, default={}).facts.identity.signer | default('') | trim }}"

# A folder with another signer than this host may be an old copy, which lacks the key of the host's.
__authorities_has_all_secrets: >-
  {{ (authorities_state_dir | expanduser ~ '/secrets/service-account.key') is exists
     and (authorities_state_dir | expanduser ~ '/secrets/encryption-key') is exists
     and __authorities_signer is exists
     and __authorities_signer_in_use in ['', lookup('ansible.builtin.file', __authorities_signer)] }}

__authorities_wanted:
  - {name: etcd, common_name: "{{ authorities_cluster_name }} etcd", days: "{{ authorities_days }}"}
  - {name: cluster, common_name: "{{ authorities_cluster_name }} cluster", days: "{{ authorities_days }}", parent: "{{ plainkube_parent_ca }}"}
  - {name: front-proxy, common_name: "{{ authorities_cluster_name }} front-proxy", days: "{{ authorities_days }}"}
__authorities_wanted_signer: {common_name: "{{ authorities_cluster_name }} signer", days: "{{ authorities_signer_days }}"}
