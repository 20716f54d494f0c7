---
- name: Run the kubelet
  ansible.builtin.include_role: {name: plainkube.cluster.node, rolespec_validate: false}

- name: Run kube-proxy
  ansible.builtin.include_role: {name: plainkube.cluster.kube_proxy, rolespec_validate: false}

- name: Check that the node is Ready and stays so
  plainkube.cluster._step:
    do: soak
    units: "{{ __cluster_node_units }}"
    checks: "{{ ['kubelet', 'node', 'node-reports', 'cluster-dns'] + (['kube-proxy'] if plainkube_kube_proxy | bool else []) }}"
    seconds: "{{ __upgrade_settle_seconds }}"
