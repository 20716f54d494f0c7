---
- name: Find out whether kube-router is on the host
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _find_components, rolespec_validate: false, public: true}

- name: Stop kube-router, unless it is the pod network too
  plainkube.cluster.units:
    items: [{name: kube-router.service, state: stopped}]
  when: plainkube_network != 'kube_router' and 'kube-router' in __cluster_found

# The rules contain pod addresses, and must not apply to the next pods that get these addresses.
- name: Remove its rules from the kernel
  plainkube.cluster._step: {do: policy_rules.remove}
  when: not __cluster_inspected or 'kube-router' in __cluster_found

# Last, because its files tell the next run that a killed one may have left rules.
- name: Remove kube-router, unless it is the pod network too
  plainkube.cluster._component:
    name: kube-router
    state: absent
  when: plainkube_network != 'kube_router'
