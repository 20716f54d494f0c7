---
- name: Check that the edge forwards traffic
  plainkube.cluster.health:
    checks: "{{ query('plainkube.cluster.components', 'verify') }}"
