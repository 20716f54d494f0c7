---
argument_specs:
  main:
    short_description: Backups, restores and moves of local volumes
    description:
      - With C(plainkube_storage) and C(plainkube_backup_repository), each node backs up its volumes. See C(docs/volumes.md).
    options:
      local_volumes_repository:
        type: str
        # +derived: "{{ etcd_backup_repository | default(plainkube_backup_repository) }}"
        # +syntax: line
        # +marks: [per_cluster]
        description: Address in the syntax of restic, below which each node has a repository of its own. If empty, volumes have no backups.
      local_volumes_environment:
        type: dict
        # +derived: "{{ etcd_backup_environment | default(plainkube_backup_environment) }}"
        # +syntax: {"{}": environment_name, ".*": secret}
        # +marks: [per_cluster]
        description: Environment variables for the server of these repositories. Hosts without etcd never get those of etcd by default.
        no_log: true
      local_volumes_sftp_key:
        type: str
        # +derived: "{{ etcd_backup_sftp_key | default('') }}"
        # +syntax: free
        # +marks: [per_cluster]
        description: Private SSH key for an C(sftp:) repository. Hosts without etcd never get that of etcd by default.
        no_log: true
      local_volumes_sftp_known_hosts:
        type: str
        # +derived: "{{ etcd_backup_sftp_known_hosts | default('') }}"
        # +syntax: free
        description: Host key of the SFTP server, as a line of C(known_hosts).
      local_volumes_limit_upload_kib:
        type: int
        default: 0
        # +syntax: 0..
        # +marks: [tuning]
        description: KiB per second that a node sends at most. V(0) is no limit.
      local_volumes_keep:
        type: dict
        default: {last: 3, hourly: 24, daily: 7, weekly: 5, monthly: 12}
        # +syntax: {".*": 0..}
        description:
          - Number of backups to keep of each claim. Of each hour, day, week, month or year, the last one is kept.
          - If empty, nothing is removed.
        options:
          last: {type: int, description: Number of most recent backups.}
          hourly: {type: int, description: Number of hours.}
          daily: {type: int, description: Number of days.}
          weekly: {type: int, description: Number of weeks.}
          monthly: {type: int, description: Number of months.}
          yearly: {type: int, description: Number of years.}
      local_volumes_calendar:
        type: str
        default: hourly
        # +syntax: calendar
        description: When to back up, as a calendar event of systemd.
      local_volumes_alert_hours:
        type: int
        default: 3
        # +syntax: 1..
        description: Age of a claim's last good backup from which C(verify_cluster) fails and an alert fires.
      local_volumes_claims:
        type: list
        elements: str
        # +derived: "{{ claim | default([], true) }}"
        # +syntax: checked_elsewhere
        # +marks: [one_run]
        description:
          - Claims to work on, each as NAMESPACE/NAME. The playbooks get them from C(-e claim=NAMESPACE/NAME).
      local_volumes_hosts:
        type: list
        elements: str
        # +derived: "{{ host | default([], true) }}"
        # +syntax: checked_elsewhere
        # +marks: [one_run]
        description:
          - Nodes whose claims are all moved away. The playbook gets them from C(-e host=NAME).
      local_volumes_former_hosts:
        type: list
        elements: str
        default: []
        # +syntax: checked_elsewhere
        # +marks: [one_run]
        description: Removed nodes whose backups a restore also searches.
      local_volumes_to:
        type: str
        # +derived: "{{ to | default('', true) }}"
        # +syntax: checked_elsewhere
        # +marks: [one_run]
        description:
          - Node that gets the claims. The playbooks get it from C(-e to=NAME).
      local_volumes_snapshot:
        type: str
        # +derived: "{{ snapshot | default('newest', true) }}"
        # +syntax: checked_elsewhere
        # +marks: [one_run]
        description:
          - Backup to restore. It is V(newest), an ID, or a time for the last backup until then. The playbook gets it from C(-e snapshot=ID).
      local_volumes_confirm:
        type: str
        # +derived: "{{ confirm | default('', true) }}"
        # +syntax: checked_elsewhere
        # +marks: [one_run]
        description:
          - Name of the cluster, to confirm that a restore replaces data. The playbook gets it from C(-e confirm=NAME).
      local_volumes_discard:
        type: list
        elements: str
        default: []
        # +syntax: checked_elsewhere
        # +marks: [one_run]
        description:
          - Claims that start empty after the removal of their host or in a twin, each as NAMESPACE/NAME.
      local_volumes_new_repository:
        type: bool
        default: false
        # +marks: [one_run]
        description: Accept once that a node's repository is missing or is not the same as before, and create it if there is none.
      local_volumes_twin_repository:
        type: str
        # +derived: "{{ plainkube_twin_repository }}"
        # +syntax: line
        # +marks: [not_installed]
        description: For a twin, the O(local_volumes_repository) of the other cluster.
      local_volumes_twin_environment:
        type: dict
        # +derived: "{{ plainkube_twin_environment }}"
        # +syntax: {"{}": environment_name, ".*": secret}
        # +marks: [not_installed]
        description: For a twin, environment variables for the server of that repository.
        no_log: true
      local_volumes_twin_sftp_key:
        type: str
        # +derived: "{{ twin_sftp_key | default('') }}"
        # +syntax: free
        # +marks: [not_installed]
        description: For a twin, the private SSH key for that repository.
        no_log: true
