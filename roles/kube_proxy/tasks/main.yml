---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Run kube-proxy
  plainkube.cluster.component:
    name: [packet-rules, pod-routes, kube-proxy]
    take_turns: "nodes of {{ plainkube_cluster_name }}"
    at_once: growing
