---
# Verified backups of etcd in a restic repository, with rehearsed restores. Documented in meta/argument_specs.yml.
etcd_backup_cluster: "{{ plainkube_cluster_name }}"
etcd_backup_endpoints: "{{ cluster_facts.etcd_endpoints }}"
etcd_backup_certificate_days: "{{ plainkube_certificate_days }}"

# Repository
etcd_backup_repository: "{{ plainkube_backup_repository }}"
etcd_backup_password: "{{ plainkube_backup_password }}"
etcd_backup_environment: "{{ plainkube_backup_environment }}"
etcd_backup_new_repository: false
etcd_backup_sftp_key: ""
etcd_backup_sftp_known_hosts: ""
etcd_backup_limit_upload_kib: 0

# Retention
etcd_backup_include: []
etcd_backup_keep:
  last: 3
  hourly: 24
  daily: 7
  weekly: 5
  monthly: 12
  yearly: 3

# Snapshots on the etcd hosts while there is no repository
etcd_backup_local_keep:
  last: 3
  hourly: 6
  daily: 7
etcd_backup_local_mib: -1
etcd_backup_controller_folder: "{{ plainkube_state_dir | regex_replace('/+$', '') }}-backups"

# Schedule
etcd_backup_calendar: hourly
etcd_backup_fresh_minutes: 30
etcd_backup_check_calendar: Sun *-*-* 02:00:00
etcd_backup_rehearsal_calendar: Wed *-*-* 02:00:00
etcd_backup_delay_minutes: 10

# Verification
etcd_backup_verify: restore
etcd_backup_read_data_subset: 10%

# Folders on the host
etcd_backup_folder: /var/lib/etcd-backup
etcd_backup_metrics_folder: /var/lib/prometheus/node-exporter
etcd_backup_alert_hours: 3

# For tasks/fetch.yml
etcd_backup_fetch_snapshot: newest
etcd_backup_fetch_cluster_id: ""
etcd_backup_fetch_path: "{{ etcd_backup_folder }}/restore/etcd.db"
