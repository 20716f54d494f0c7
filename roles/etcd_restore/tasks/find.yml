---
- name: Look for the backup on every etcd host
  ansible.builtin.include_role:
    name: plainkube.cluster.etcd_backup
    tasks_from: _find
  vars:
    etcd_backup_fetch_cluster_id: "{{ etcd_restore_cluster_id }}"
    etcd_backup_fetch_snapshot: "{{ etcd_restore_checked_id or etcd_restore_snapshot or 'newest' }}"
