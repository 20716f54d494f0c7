---
__control_plane_api_dns_names:
  - kubernetes
  - kubernetes.default
  - kubernetes.default.svc
  - "kubernetes.default.svc.{{ plainkube_cluster_domain }}"
  - localhost
  - "{{ inventory_hostname }}"
