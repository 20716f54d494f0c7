---
major_changes:
  - >-
    Backups - Without ``plainkube_backup_repository``, each etcd host keeps a few verified snapshots, also after a
    reset. To remove them, set ``reset_remove_snapshots``.
  - >-
    Restore - The next run continues an interrupted restore, wherever it stopped. ``etcd_restore_from=kept`` brings
    back the data that a restore has replaced.
minor_changes:
  - >-
    Backups - Each backup belongs to the cluster from which it was taken, so a new cluster with the same name does
    not remove the backups of the old one. If the repository has backups of several clusters, a restore asks which
    one you want. Existing backups are still used.
  - >-
    etcd - ``site.yml`` and ``verify_cluster.yml`` warn about a slow disk, frequent leader changes or a nearly full
    database, with the value and its limit.
  - >-
    Restore - Without a quorum, a restore finishes more than a minute sooner. API servers that still wait for etcd 15 seconds
    after they were told to stop are killed.
bugfixes:
  - >-
    Backups - For an SFTP repository, hosts of the RHEL family get the package ``openssh-clients``. Before, the run failed because
    it asked for Debian's name.
  - >-
    Backups - A backup repository that existed before is never created again. If its disk is not mounted,
    ``site.yml`` and the new alert EtcdBackupRepositoryMissing report that.
  - >-
    Backups - A snapshot that is incomplete or changes after etcdctl has written it no longer counts as verified.
  - >-
    Backups - A backup that was taken without a quorum no longer delays the next one by the other members, which
    have newer data.
  - >-
    etcd - etcd's own member list decides whether a member can be restarted, and not the inventory. If a lost host
    was removed only from the inventory, the message shows the command that removes it from etcd.
  - >-
    etcd - If the disk of ``etcd_data_dir`` is in ``/etc/fstab`` but not mounted, nothing is changed. Before, the
    new data was written below the mount point, and replaced by the old data when the disk was mounted again.
  - >-
    etcd - Snapshots from before upgrades no longer fill the disk. The newest five are kept, and at least 1 GiB stays free.
  - >-
    Migration - If a migration from v2 is interrupted, the next run finishes it, and keeps what clients have written to the new
    cluster. Before, this data could be lost.
  - >-
    Replace a member - ``replace_etcd_member.yml`` rebuilds a member whose database is gone but whose log is still
    there. With ``--limit``, it says which hosts are missing, instead of removing the member without rebuilding it.
  - >-
    Restore - Other users of the controller cannot read the snapshot that a killed restore or migration has left there,
    and the next one removes it.
  - >-
    Restore - The copy of a member's database is only used without its log if etcd refuses that log. Before, any
    failure was enough, and the latest writes were lost.
  - >-
    Restore - A restore is no longer rolled back after clients have written to the restored data, because these
    writes were lost. ``site.yml`` stops at an unfinished restore, and says what to do.
  - >-
    Restore - ``restore_etcd.yml`` never uses a snapshot that another run has left on the hosts. It refuses your own
    snapshot in ``etcd_restore_folder``, because it removes that directory at the end.
  - >-
    Restore - Hosts of another cluster are refused, by a reset too, for example because an inventory was copied or
    ``ansible_host`` is wrong. Before, the data of a healthy cluster could be replaced or removed.
  - >-
    Restore - Members with ``--wal-dir`` are refused, because they did not start after a restore. The message says
    what to do.
