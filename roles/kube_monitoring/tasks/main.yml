---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Note that the cluster has monitoring hosts
  plainkube.cluster._component:
    name: monitoring-note
  when: plainkube_monitoring | bool and cluster_is_control_plane

- name: Run or remove Prometheus and Alertmanager, one host at a time
  plainkube.cluster._component:
    name: [blackbox-exporter, alertmanager, prometheus]
    take_turns: "monitoring of {{ plainkube_cluster_name }}"
