---
argument_specs:
  main:
    short_description: Verified backups of etcd in a restic repository or on the etcd hosts, with scheduled checks and restore tests
    description:
      - >-
        All etcd hosts have the timers. The first one takes a snapshot, verifies it and sends it to the repository, encrypted. The others find it there and
        have nothing to do. A lease in etcd, without a key, ensures that only one host works at a time. Without a quorum, a member backs up its own data.
      - >-
        Only verified snapshots are stored. Each belongs to the cluster from which it was taken. Another cluster with the same name, or the replacement of a
        lost cluster, neither counts nor removes it. The newest snapshot of each cluster is always kept.
      - Without a repository, every etcd host keeps a few snapshots locally. They help against mistakes, but are lost with the hosts.
      - >-
        All etcd hosts share one repository. If it is a folder, it must be the same file system on all of them. Keep its password in a place that survives the
        loss of the cluster.
    options:
      etcd_backup_cluster:
        type: str
        # +derived: "{{ plainkube_cluster_name }}"
        # +syntax: line
        description:
          - Name of the cluster in the repository. Several clusters can share a repository.
      etcd_backup_endpoints:
        type: list
        elements: str
        # +derived: "{{ cluster_facts.etcd_endpoints }}"
        # +syntax: {"[]": word}
        description: URLs of all members.
      etcd_backup_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description: Lifetime of the client certificate, in days.
      etcd_backup_repository:
        type: str
        # +derived: "{{ plainkube_backup_repository }}"
        # +syntax: line
        description:
          - Address of the repository, in the syntax of restic.
      etcd_backup_password:
        type: str
        # +derived: "{{ plainkube_backup_password }}"
        # +syntax: free
        description: Password of the repository.
        no_log: true
      etcd_backup_environment:
        type: dict
        # +derived: "{{ plainkube_backup_environment }}"
        # +syntax: {"{}": environment_name, ".*": secret}
        description:
          - Environment variables for the server of the repository, and for a proxy if you need one.
        no_log: true
      etcd_backup_new_repository:
        type: bool
        default: false
        # +marks: [one_run]
        description:
          - Accept that the repository is missing or is not the same as before, and create it if there is none.
          - Use it for one run, after you replaced the repository on purpose. Without it, a run refuses, because a disk that is not mounted looks the same.
      etcd_backup_sftp_key:
        type: str
        default: ""
        # +syntax: free
        description:
          - Contents of the private key for a repository at C(sftp:).
        no_log: true
      etcd_backup_sftp_known_hosts:
        type: str
        default: ""
        # +syntax: free
        description:
          - Lines of a known_hosts file for a repository at C(sftp:). Unknown servers are refused.
      etcd_backup_limit_upload_kib:
        type: int
        default: 0
        # +syntax: 0..
        description:
          - Maximum upload rate in KiB per second. 0 means no limit.
      etcd_backup_include:
        type: list
        elements: path
        default: []
        # +syntax: {"[]": absolute_path}
        description:
          - >-
            Files and folders of each host to store in addition to the snapshots, whenever they change. The last ten versions are kept. Useful are
            V(/etc/kubernetes/encryption.yml), because the Secrets in a restored database cannot be read without it, and V(/etc/etcd/pki).
      etcd_backup_keep:
        type: dict
        default:
          last: 3
          hourly: 24
          daily: 7
          weekly: 5
          monthly: 12
          yearly: 3
        # +syntax: {".*": -1..}
        description:
          - Number of snapshots to keep. Of each hour, day, week, month or year, the last one is kept.
          - Snapshots on demand stay for a week in any case, and so does one that is older than a day.
          - If empty, all snapshots are kept. Use this for a repository to which the cluster can only append.
        options: &keep_rules
          last:
            type: int
            description: Number of most recent snapshots.
          hourly:
            type: int
            description: Number of hours.
          daily:
            type: int
            description: Number of days.
          weekly:
            type: int
            description: Number of weeks.
          monthly:
            type: int
            description: Number of months.
          yearly:
            type: int
            description: Number of years.
      etcd_backup_local_keep:
        type: dict
        default:
          last: 3
          hourly: 6
          daily: 7
        # +syntax: {".*": -1..}
        description: Number of snapshots that each etcd host keeps if there is no repository, as in O(etcd_backup_keep).
        options: *keep_rules
      etcd_backup_local_mib:
        type: int
        default: -1
        # +syntax: -1..
        description:
          - >-
            Maximum disk space in MiB for these snapshots on each etcd host, V(0) for no limit. With V(-1), a fifth of the disk, and at most half of the
            space that is open to them. Beyond it, the snapshots are thinned out evenly.
          - No snapshot is taken if it would leave less than 5 % of the disk free.
      etcd_backup_controller_folder:
        type: str
        # +derived: "{{ plainkube_state_dir | regex_replace('/+$', '') }}-backups"
        # +syntax: controller_path?
        description:
          - Folder on the controller for encrypted copies of the local snapshots, if there is no repository. If empty, the controller keeps none.
          - By default, it is named after the state directory, with C(-backups) at the end.
      etcd_backup_calendar:
        type: str
        default: hourly
        # +syntax: calendar
        description: When to back up etcd, in the syntax of systemd's C(OnCalendar=).
      etcd_backup_fresh_minutes:
        type: int
        default: 30
        # +syntax: 0..
        description: A host takes no snapshot if the newest one is younger than this number of minutes. Set it to about half of the time between two backups.
      etcd_backup_check_calendar:
        type: str
        default: Sun *-*-* 02:00:00
        # +syntax: calendar
        description: When to check the repository, in the syntax of systemd's C(OnCalendar=).
      etcd_backup_rehearsal_calendar:
        type: str
        default: Wed *-*-* 02:00:00
        # +syntax: calendar
        description: When to test a restore of the newest snapshot into a temporary server, in the syntax of systemd's C(OnCalendar=).
      etcd_backup_delay_minutes:
        type: int
        default: 10
        # +syntax: 0..
        # +marks: [tuning]
        description: Maximum random delay of the timers in minutes, so that not all hosts start at the same time.
      etcd_backup_verify:
        type: str
        choices: [file, restore]
        default: restore
        description: >-
          How a snapshot is verified before it is stored. V(file) verifies the file. V(restore) also restores it into a temporary server, and compares HashKV
          with the cluster.
      etcd_backup_read_data_subset:
        type: str
        default: 10%
        # +syntax: restic_subset?
        description: Part of the repository's data that each check reads, such as V(10%) or V(5G).
      etcd_backup_folder:
        type: path
        default: /var/lib/etcd-backup
        # +syntax: directory
        description: Working folder. It needs space for two copies of the database.
      etcd_backup_metrics_folder:
        type: path
        default: /var/lib/prometheus/node-exporter
        # +syntax: directory?
        description: Folder of node_exporter's textfile collector. If empty, no metrics are written.
      etcd_backup_alert_hours:
        type: int
        default: 3
        # +syntax: 0..
        description: Age in hours of the last successful backup at which the alert rules fire. If it has also missed three runs, verification fails.
      etcd_backup_fetch_snapshot:
        type: str
        default: newest
        # +syntax: checked_elsewhere
        # +marks: [one_run]
        description: >-
          The snapshot that C(tasks/fetch.yml) fetches. V(newest), the first 8 or more digits of an ID, or a time such as V(2026-11-21T17:00:00Z) for the
          last snapshot before it.
      etcd_backup_fetch_cluster_id:
        type: str
        default: ""
        # +syntax: checked_elsewhere
        # +marks: [one_run]
        description: etcd's ID of the cluster whose snapshot C(tasks/fetch.yml) fetches, if it is not the running cluster.
      etcd_backup_fetch_path:
        type: path
        # +derived: "{{ etcd_backup_folder }}/restore/etcd.db"
        # +syntax: absolute_path
        # +marks: [one_run, per_host]
        description: File on each host that C(tasks/fetch.yml) writes. The manifest is next to it, with C(.json) at the end of its name.
