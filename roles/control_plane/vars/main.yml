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
