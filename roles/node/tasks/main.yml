---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Let a kubelet whose certificate is no longer trusted join again
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/bootstrap_again.yml"
  when: __node_is_locked_out

- name: Run the kubelet
  plainkube.cluster._component:
    name: kubelet
    take_turns: "nodes of {{ plainkube_cluster_name }}"
    at_once: growing
