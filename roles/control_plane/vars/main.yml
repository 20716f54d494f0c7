---
__control_plane_api_dns_names:
  - kubernetes
  - kubernetes.default
  - kubernetes.default.svc
  - "kubernetes.default.svc.{{ plainkube_cluster_domain }}"
  - localhost
  - "{{ inventory_hostname }}"

# RBAC and admission rules: a file for the control plane, one for what nodes report, and one for each unit of the pod network.
__control_plane_access: >-
  {{ (['control-plane', 'nodes'] + (cluster_facts.network_units | map('splitext') | map('first') | list))
     | map('regex_replace', '^(.*)$', 'objects/access/\1.yml.j2') | list }}
