---
# If one of these hosts already belongs to a cluster, no new keys are created.
__authorities_hosts: "{{ cluster_facts.topology.kinds | list }}"
# Preflight has found no etcd on any host.
__authorities_founding: "{{ cluster_preflight['_record'].founding | default(false) }}"

__authorities_signer_in_use: "{{ lookup('ansible.builtin.vars', authorities_host_facts, default={}).facts.identity.signer | default('') | trim }}"
__authorities_has_all_secrets: "{{ authorities_state_dir | plainkube.cluster._compute('has_all_secrets', __authorities_signer_in_use) }}"

__authorities_wanted:
  - {name: etcd, common_name: "{{ authorities_cluster_name }} etcd", days: "{{ authorities_days }}"}
  - {name: cluster, common_name: "{{ authorities_cluster_name }} cluster", days: "{{ authorities_days }}", parent: "{{ plainkube_parent_ca | bool }}"}
  - {name: front-proxy, common_name: "{{ authorities_cluster_name }} front-proxy", days: "{{ authorities_days }}"}
__authorities_wanted_signer: {common_name: "{{ authorities_cluster_name }} signer", days: "{{ authorities_signer_days }}"}
__authorities_and_signer: "{{ __authorities_wanted + [__authorities_wanted_signer | combine({'name': 'signer'})] }}"
