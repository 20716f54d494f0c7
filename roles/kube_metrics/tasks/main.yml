---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# The role host has done this on the hosts of the cluster.
- name: Prepare a host outside the cluster
  ansible.builtin.include_role: {name: plainkube.cluster.host, tasks_from: _outside, rolespec_validate: false}
  when: plainkube_metrics and __cluster_is_outside

- name: Apply the collector's rights, metrics-server and kube-state-metrics
  plainkube.cluster.objects:
    name: metrics
    components: >-
      {{ ['metrics-proxy'] + (['metrics-server'] if kube_metrics_server else []) + (['kube-state-metrics'] if kube_metrics_state else [])
         if plainkube_metrics else [] }}
    deadline: 300
  when:
    - "'first_control_plane' in cluster_kinds"
    - plainkube_metrics or 'plainkube-metrics-proxy.service' in __cluster_inspected.units | default([])

- name: Run the metrics proxy and node exporter
  plainkube.cluster.component:
    name: "{{ ['metrics-proxy'] + (['pod-targets'] if 'nodes' in cluster_kinds else []) + (['node-exporter'] if kube_metrics_node_exporter else []) }}"
    take_turns: "metrics of {{ plainkube_cluster_name }}"
    at_once: growing
  when: plainkube_metrics

- name: Remove what was turned off
  ansible.builtin.include_role: {name: plainkube.cluster.host, tasks_from: _remove, rolespec_validate: false}
  loop: "{{ __kube_metrics_removable | rejectattr('wanted') | selectattr('unit', 'in', __cluster_inspected.units | default([])) }}"
  loop_control:
    loop_var: __host_unwanted
