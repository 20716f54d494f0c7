---
argument_specs:
  main:
    short_description: Replace the data of etcd with a snapshot
    description:
      - >-
        Every etcd host verifies the snapshot and restores it next to its present data, while everything still runs. Then API servers, controllers and members
        stop, the data is swapped, and the members start and are compared. If anything fails up to this point, the old data is put back and everything starts
        as before. Otherwise, API servers and controllers start.
      - >-
        After each step, the hosts report their progress, and the module C(etcd_restore_step) decides on the next step. So the next run with
        the same options completes an interrupted restore, or undoes it with O(etcd_restore_undo). Of two runs at the same time, the later one continues.
      - The old data is kept next to the new data.
      - >-
        Undoing a finished restore is another restore, of the data that was kept. The revision increases once more, so that everything that watches the API
        notices.
      - Run it on all hosts of etcd and of the control plane. In check mode, it shows what it would do.
    # +syntax: checked_elsewhere
    # +marks: [not_installed]
    options:
      etcd_restore_confirm:
        type: str
        # +derived: "{{ confirm | default('', true) }}"
        description: Name of the cluster, as a confirmation. The playbook gets it from C(-e confirm=NAME).
      etcd_restore_snapshot:
        type: str
        default: ""
        description:
          - The ID or time of a backup, V(newest), or the path of a snapshot on the controller or on each etcd host.
          - The manifest of a file (the same path with C(.json) at the end) is used if it exists.
      etcd_restore_from_member:
        type: str
        default: ""
        description:
          - Name of the etcd host whose data is restored on all hosts, for a cluster that has lost its quorum.
          - If the member answers, it provides a snapshot. Otherwise, the snapshot is created from its database and its log.
      etcd_restore_from:
        type: str
        choices: [controller, hosts, member, repository, kept]
        # +derived: "{{ 'member' if etcd_restore_from_member else 'repository' if __etcd_restore_names_backup else 'controller' }}"
        description:
          - Where the snapshot is. V(controller) copies O(etcd_restore_snapshot) from the controller to each etcd host. With V(hosts), it is already at
            this path on each etcd host.
          - V(member) uses the data of O(etcd_restore_from_member), V(repository) a backup. V(kept) uses the data that an earlier restore replaced. In this
            case, set O(etcd_restore_snapshot) to the token of that restore, which is at the end of the folder's name.
          - V(repository) includes local snapshots. It is the default if O(etcd_restore_snapshot) is an ID, a time or V(newest).
      etcd_restore_checked_id:
        type: str
        default: ""
        description: ID of the backup, or SHA-256 of the file, that a run with C(--check) has shown. Nothing else is restored. An AWX workflow passes it on.
      etcd_restore_cluster_id:
        type: str
        default: ""
        description:
          - Hexadecimal ID of the cluster that the snapshot is from, if it is not the running cluster. A restore gives a cluster a new ID, so this is needed for
            snapshots from before an earlier restore, or from a cluster whose hosts are lost. The error message shows the ID.
      etcd_restore_bump_revision:
        type: int
        default: 1000000000
        # +syntax: 0..
        description: How much the revision is raised above that of the snapshot and of the live data, so that it never decreases for clients.
      etcd_restore_again:
        type: str
        default: ""
        description:
          - >-
            Token of the latest finished restore, to restore the same snapshot, backup or member again. Without it, such a run keeps the data, starts what
            is stopped, and shows the token.
          - V(true) restores in every run, even in one that only repeats an interrupted run.
      etcd_restore_undo:
        type: bool
        default: false
        description:
          - Undo the latest restore instead, even if it has finished. Data that was written since then is no longer in the cluster, but is kept on the hosts.
          - If the latest restore was already undone, nothing changes.
      etcd_restore_lost_nodes:
        type: list
        elements: str
        default: []
        description:
          - Names of hosts that are lost, whether the inventory still has them or not. The restore does without them, and deletes their Node objects.
          - If such a host returns, its etcd member stops and sets its data aside.
      etcd_restore_data_dir:
        type: path
        default: /var/lib/etcd
        # +syntax: absolute_path
        # +marks: [per_host]
        description: Data folder of the members. The playbook gets it from the role etcd.
      etcd_restore_quota_bytes:
        type: int
        default: 8589934592
        # +syntax: -1..
        # +marks: [per_host]
        description: Size in bytes at which the members refuse writes. The playbook gets it from the role etcd.
      etcd_restore_folder:
        type: path
        default: /var/lib/etcd-restore
        # +syntax: directory
        # +marks: [per_host]
        description: Folder on the etcd hosts for a copy of the snapshot, in the subfolder C(plainkube-restore). That is removed at the end.
      etcd_restore_controller_folder:
        type: path
        # +derived: "{{ plainkube_state_dir }}/etcd-restore"
        description: Folder on the controller for a snapshot that one etcd host creates for all. It is removed at the end.
      etcd_restore_deadline:
        type: int
        default: 600
        # +syntax: 0..
        # +marks: [per_host]
        description: Timeout in seconds for each long step, such as restoring the snapshot or starting the members.
