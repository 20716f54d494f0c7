---
bugfixes:
  - >-
    Backups - ``site.yml`` accepts the first backup repository of a cluster that has local snapshots, instead of reporting that it no longer exists.
  - >-
    etcd - ``site.yml`` moves a member to the new address of its host, including its peer URL, one host in each run. ``verify_cluster.yml`` warns about
    a peer URL with an old address: `etcd <docs/etcd.md>`__.
  - >-
    Restore - ``restore_etcd.yml --check`` shows the time and ID of the snapshot, and fails if it does not exist. An AWX workflow restores the one that was
    checked. ``etcd_restore_from=repository`` restores local snapshots on several etcd hosts too.
