---
- name: Remove kube-router, unless it is the pod network too
  plainkube.cluster.component:
    name: kube-router
    state: absent
  when: plainkube_network != 'kube_router'

# The rules contain pod addresses, and must not apply to the next pods that get these addresses.
- name: Remove its rules from the kernel
  plainkube.cluster.network_policy_rules:
    state: absent
