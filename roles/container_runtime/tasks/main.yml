---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Run containerd
  plainkube.cluster.component:
    name: containerd
    take_turns: "nodes of {{ plainkube_cluster_name }}"
    at_once: growing

- name: Import image archives
  plainkube.cluster.artifacts:
    items: "{{ container_runtime_images }}"
  when: __container_runtime_images_missing | length > 0
  run_once: "{{ cluster_hosts_are_complete and __container_runtime_images_missing | length == 0 }}"
