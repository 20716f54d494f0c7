---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Run Prometheus and Alertmanager, one host at a time
  plainkube.cluster.component:
    name: [blackbox-exporter, alertmanager, prometheus]
    take_turns: "monitoring of {{ plainkube_cluster_name }}"
  when: __kube_monitoring_is_here

- name: Remove what was turned off
  ansible.builtin.include_role: {name: plainkube.cluster.host, tasks_from: _remove, rolespec_validate: false}
  loop: "{{ __kube_monitoring_removable | selectattr('unit', 'in', __cluster_inspected.units | default([])) }}"
  loop_control:
    loop_var: __host_unwanted
  when: not __kube_monitoring_is_here
