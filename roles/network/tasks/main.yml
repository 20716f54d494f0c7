---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Run the pod network
  plainkube.cluster._component:
    name: "{{ __network_components[network_kind] }}"
    take_turns: "nodes of {{ plainkube_cluster_name }}"
    at_once: growing
  when: network_kind in __network_components

- name: Install kube-router or your own network
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/{{ network_kind }}.yml"
  when: network_kind not in __network_components
  # The condition is the same on all hosts. Skipping the task once saves a process for each of the others.
  run_once: "{{ network_kind in __network_components }}"
