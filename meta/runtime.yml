---
requires_ansible: ">=2.22.0"
# To set common options once: module_defaults: {group/plainkube.cluster.etcd: {endpoints: ..., ca_cert: ...}}
action_groups:
  etcd:
    - _etcd_alarm
    - etcd_defragment
    - etcd_info
    - etcd_member
    - etcd_migrate
    - etcd_restore
    - etcd_restore_info
    - etcd_snapshot
    - etcd_version_gate
