---
- name: Apply or remove the collector's rights, metrics-server and kube-state-metrics
  plainkube.cluster._objects:
    name: metrics
    from_records: true
    deadline: "{{ plainkube_rollout_seconds }}"
