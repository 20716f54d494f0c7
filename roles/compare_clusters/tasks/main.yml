---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Read both clusters
  plainkube.cluster._step:
    do: compare_clusters
    kubeconfigs: ["{{ compare_clusters_kubeconfig }}", "{{ compare_clusters_other_kubeconfig }}"]
    ignore: "{{ compare_clusters_ignore }}"
    strict: "{{ compare_clusters_strict }}"
  run_once: true
  register: __compare_clusters_result

- name: Show the differences between the clusters
  ansible.builtin.debug:
    msg: "{{ __compare_clusters_result.report }}"
  run_once: true
