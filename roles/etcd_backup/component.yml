---
etcd-backup-files:
  purpose: the program that backs up etcd, its configuration and its certificate
  hosts: etcd
  phase: services
  packages: "{{ __etcd_backup_packages }}"
  certificates:
    - name: etcd-backup
      purpose: "etcd-backup, as a client of etcd"
      certificate: /etc/plainkube/etcd-backup/client.crt
      key: /etc/plainkube/etcd-backup/client.key
      authority: etcd
      common_name: etcd-backup
      usages: [client]
      days: "{{ etcd_backup_certificate_days }}"
  files: "{{ __etcd_backup_files + __etcd_backup_unit_files + __etcd_backup_directories }}"

etcd-backup:
  purpose: backs up etcd, and tests the backups
  hosts: etcd
  phase: services
  before:
    # The first backup needs the repository, and the repository needs the program. So the timers start last.
    - {tasks: prepare, when: "{{ __etcd_backup_has_repository }}"}
  validators:
    contract: plugins.module_utils._contract.contract.backup_faults
  alerts: [etc/plainkube/etcd-backup/prometheus-rules.yml.j2]
  # Again, where a removal sees it: volume-backup shares files with this program.
  files:
    - {path: /usr/local/lib/plainkube/etcd-backup, entry_point: plugins/module_utils/_etcd_backup/command.py}
  units:
    - {name: etcd-backup.timer, inputs: [/etc/systemd/system/etcd-backup.timer]}
    - {name: etcd-backup-check.timer, inputs: [/etc/systemd/system/etcd-backup-check.timer]}
    - {name: etcd-rehearsal.timer, inputs: [/etc/systemd/system/etcd-rehearsal.timer]}
  checks:
    etcd-backup:
      type: etcd_backup
      calendar: "{{ etcd_backup_calendar }}"
      hours: "{{ etcd_backup_alert_hours }}"
      hint: fix that, and run plainkube.cluster.backup_etcd
  cleanup:
    folders:
      - /etc/plainkube/etcd-backup
      - /usr/local/lib/plainkube/ansible_collections
      - /var/cache/etcd-backup
      - /var/lib/etcd-backup
      - /var/lib/prometheus/node-exporter/plainkube-etcd-*.prom
