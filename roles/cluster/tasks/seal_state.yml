---
# Runs after the state folder may have changed, and before any host does: if the run is killed, no host has keys that are lost.
- name: Seal the state of the cluster
  plainkube.cluster.sealed_state:
    state: sealed
    folder: "{{ cluster_sealed_state }}"
    known: "{{ __cluster_opened_state.name | default('') }}"
    # The copies on hosts that were reset are those of a former cluster.
    replace: "{{ __cluster_passphrase_is_lost or cluster_preflight['_record'].founding | default(false) }}"
  when:
    - plainkube_sealed_state | bool
    - cluster_is_etcd
