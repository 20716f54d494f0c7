---
# For every play that needs the keys or the kubeconfig of the state folder.
- name: Open the sealed state of the cluster
  plainkube.cluster._step:
    do: sealed_state
    state: opened
    folder: "{{ cluster_sealed_state }}"
    state_dir: "{{ plainkube_state_dir }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    replace: "{{ __cluster_passphrase_is_lost }}"
  register: __cluster_opened_state
  # Every etcd host has the same copy, so a lost host must not end the run.
  ignore_unreachable: true
  when:
    - __cluster_has_passphrase
    - cluster_is_etcd
  # The passphrase is the same on all hosts. Without one, skipping the task once saves a process for each of the others.
  run_once: "{{ not __cluster_has_passphrase }}"
