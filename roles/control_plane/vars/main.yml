---
__control_plane_api_dns_names:
  - kubernetes
  - kubernetes.default
  - kubernetes.default.svc
  - "kubernetes.default.svc.{{ plainkube_cluster_domain }}"
  - localhost
  - "{{ inventory_hostname }}"

# Whether every worker has a zone.
__control_plane_has_zones: >-
  {{ cluster_facts.topology.workers | map(attribute='name') | map('extract', cluster_facts.node_labels)
     | reject('contains', 'topology.kubernetes.io/zone') | list == [] }}

# Ansible replaces a mapping as a whole. A key that the inventory leaves out keeps its value from defaults/main.yml.
__control_plane_pod_security: "{{ {'enforce': 'baseline', 'audit': 'restricted', 'warn': 'restricted'} | combine(control_plane_pod_security) }}"
__control_plane_event_rate: "{{ {'qps': 1000, 'burst': 5000} | combine(control_plane_event_rate) }}"
__control_plane_audit_keep: "{{ {'days': 30, 'files': 100, 'megabytes': 100} | combine(control_plane_audit_keep) }}"
