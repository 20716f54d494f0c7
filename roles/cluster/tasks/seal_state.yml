---
# Runs after the state folder may have changed, and before any host does: if the run is killed, no host has keys that are lost.
- name: Seal the state of the cluster
  plainkube.cluster._step:
    do: sealed_state
    state: sealed
    folder: "{{ cluster_sealed_state }}"
    state_dir: "{{ plainkube_state_dir }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    known: "{{ __cluster_opened_state.name | default('') }}"
    # The copies on hosts that were reset are those of a former cluster.
    replace: "{{ __cluster_passphrase_is_lost or cluster_preflight['_record'].founding | default(false) }}"
  when:
    - plainkube_sealed_state | bool
    - cluster_is_etcd

- name: Stop using the generated passphrase if you have chosen another one
  plainkube.cluster._step: {do: passphrase, state_dir: "{{ plainkube_state_dir }}"}
  run_once: true
  when:
    - plainkube_state_passphrase | length > 0
    - (plainkube_state_dir ~ '/passphrase') | expanduser is ansible.builtin.exists
    - cluster_facts.topology.etcd | map(attribute='name') is subset(ansible_play_hosts)
