---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# On slow hosts and in large clusters, its first read of the API can take minutes. By default it gives up after one and starts again.
- name: Run kube-router
  plainkube.cluster.component:
    name: kube-router
    state: present
    take_turns: "nodes of {{ plainkube_cluster_name }}"
    at_once: growing
    deadline: 300
