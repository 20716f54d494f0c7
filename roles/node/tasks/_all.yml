---
# What the roles of a node do, with all their components in one transaction. The end of site.yml removes those that are turned off.
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Import images before a kubelet asks for them
  ansible.builtin.import_role: {name: plainkube.cluster.container_runtime, tasks_from: _images, rolespec_validate: false, public: true}
  when: __node_has_runtime

- name: Let a kubelet whose certificate is no longer trusted join again
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/bootstrap_again.yml"
  when: __node_is_locked_out

# These conditions are the same on all hosts. Skipping a task once saves a process for each of the others.
- name: Run the kubelet and the other services of the node
  plainkube.cluster._component: &node
    name: "{{ lookup('plainkube.cluster._components', 'of_node') }}"
    state: present
    take_turns: "nodes of {{ plainkube_cluster_name }}"
    at_once: growing
  when: plainkube_network != 'kube_router'
  run_once: "{{ plainkube_network == 'kube_router' }}"

- name: Run the kubelet and the other services of the node, with BGP
  plainkube.cluster._component: *node
  vars:
    kube_router_routes: true
    kube_router_start_commands: "{{ __network_kube_router_commands }}"
    kube_router_start_files: "{{ __network_kube_router_start_files }}"
  when: plainkube_network == 'kube_router'
  run_once: "{{ plainkube_network != 'kube_router' }}"

- name: Import images into a containerd that was not running
  ansible.builtin.import_role: {name: plainkube.cluster.container_runtime, tasks_from: _images, rolespec_validate: false, public: true}
  when: not __node_has_runtime

- name: Install your own pod network
  ansible.builtin.import_role: {name: plainkube.cluster.network, tasks_from: _own, rolespec_validate: false, public: true}

- name: Stop enforcing NetworkPolicies if they are turned off
  ansible.builtin.import_role: {name: plainkube.cluster.network_policy, tasks_from: _off, rolespec_validate: false, public: true}
