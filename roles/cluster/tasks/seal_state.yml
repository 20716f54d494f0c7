---
# Runs after the state folder may have changed, and before any host does: if the run is killed, no host has keys that are lost.
- name: Seal the state of the cluster
  plainkube.cluster.sealed_state:
    state: sealed
    folder: "{{ cluster_sealed_state }}"
    known: "{{ __cluster_opened_state.name | default('') }}"
  when:
    - plainkube_state_passphrase | length > 0
    - cluster_is_etcd
  # The passphrase is the same on all hosts. Without one, skipping the task once saves a process for each of the others.
  run_once: "{{ plainkube_state_passphrase | length == 0 }}"
