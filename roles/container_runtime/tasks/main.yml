---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Run containerd
  plainkube.cluster._component:
    name: containerd
    take_turns: "nodes of {{ plainkube_cluster_name }}"
    at_once: growing

- name: Import image archives
  ansible.builtin.import_tasks: _images.yml
