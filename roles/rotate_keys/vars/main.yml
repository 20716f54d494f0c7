---
# The roles that write keys or certificates, or run what reads them, in the order of site.yml. Each with its kind of hosts.
__rotate_keys_roles:
  host: hosts
  etcd: etcd
  control_plane: control_plane
  api_proxy: nodes
  node: nodes
  kube_proxy: nodes
  network: nodes
  network_policy: nodes
  local_storage: first_control_plane
  edge: edge
  load_balancer: edge
  kube_metrics: and_edge
  kube_monitoring: monitoring
  etcd_backup: etcd

__rotate_keys_drops_encryption_key: "{{ 'encryption' in __rotate_keys_plan.kinds and __rotate_keys_stage in ['drop', 'withdraw'] }}"
