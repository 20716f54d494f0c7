---
- name: Run the kubelet
  ansible.builtin.include_role: {name: plainkube.cluster.node, rolespec_validate: false}

- name: Run kube-proxy
  ansible.builtin.include_role: {name: plainkube.cluster.kube_proxy, rolespec_validate: false}

- name: Check that the node is Ready and stays so
  plainkube.cluster._step:
    do: soak
    units: [kubelet.service, kube-proxy.service]
    checks: [kubelet, node, node-reports, kube-proxy, cluster-dns]
    seconds: "{{ __upgrade_settle_seconds }}"
