---
# If one of these hosts already belongs to a cluster, no new keys are created.
__authorities_hosts: "{{ (cluster_facts.topology.all + cluster_facts.topology.edge) | map(attribute='name') | list }}"

__authorities_signer: "{{ authorities_state_dir | expanduser }}/pki/signer.crt"
__authorities_signers_in_use: >-
  {{ cluster_facts.topology.control_plane | map(attribute='name') | map('extract', hostvars)
     | map(attribute=authorities_host_facts ~ '.facts.identity.signer', default='') | select | map('trim') | list }}

# A folder with another signer than the hosts may be an old copy, which lacks the key of theirs.
__authorities_has_all_secrets: >-
  {{ (authorities_state_dir | expanduser ~ '/secrets/service-account.key') is exists
     and (authorities_state_dir | expanduser ~ '/secrets/encryption-key') is exists
     and __authorities_signer is exists
     and __authorities_signers_in_use is subset([lookup('ansible.builtin.file', __authorities_signer)]) }}
