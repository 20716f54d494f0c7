---
# For every play that needs the keys or the kubeconfig of the state folder.
- name: Open the sealed state of the cluster
  plainkube.cluster.sealed_state:
    state: opened
    folder: "{{ cluster_sealed_state }}"
  register: __cluster_opened_state
  # Every etcd host has the same copy, so a lost host must not end the run.
  ignore_unreachable: true
  when:
    - plainkube_state_passphrase | length > 0
    - cluster_is_etcd
  # The passphrase is the same on all hosts. Without one, skipping the task once saves a process for each of the others.
  run_once: "{{ plainkube_state_passphrase | length == 0 }}"
