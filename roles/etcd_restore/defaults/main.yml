---
# Restoring etcd from a snapshot. Documented in meta/argument_specs.yml.
etcd_restore_confirm: "{{ confirm | default('', true) }}"
etcd_restore_snapshot: ""
etcd_restore_from_member: ""
etcd_restore_from: "{{ 'member' if etcd_restore_from_member else 'repository' if __etcd_restore_names_backup else 'controller' }}"
etcd_restore_checked_id: ""
etcd_restore_cluster_id: ""
etcd_restore_bump_revision: 1000000000
etcd_restore_again: ""
etcd_restore_undo: false
etcd_restore_lost_nodes: []
etcd_restore_data_dir: /var/lib/etcd
etcd_restore_quota_bytes: 8589934592
etcd_restore_folder: /var/lib/etcd-restore
etcd_restore_controller_folder: "{{ plainkube_state_dir }}/etcd-restore"
etcd_restore_deadline: 600
