---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Prepare the host if this role runs alone
  ansible.builtin.include_role: {name: plainkube.cluster.host, tasks_from: _alone, rolespec_validate: false}
  when: plainkube_metrics | bool and __cluster_prepared is undefined

- name: Apply or remove the collector's rights, metrics-server and kube-state-metrics
  plainkube.cluster._objects:
    name: metrics
    from_records: true
    deadline: 300
  when: "'first_control_plane' in cluster_kinds"

- name: Run or remove the metrics proxy and node exporter
  plainkube.cluster._component:
    name: [metrics-proxy, pod-targets, node-exporter, unit-metrics]
    take_turns: "metrics of {{ plainkube_cluster_name }}"
    at_once: growing
