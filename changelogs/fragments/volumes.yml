major_changes:
  - >-
    Volumes - With ``plainkube_storage`` and a backup repository, each node backs up its local volumes every hour, and restores them on
    trial. A claim without a recent backup fails ``verify_cluster`` and fires an alert. The playbooks ``backup_volumes``,
    ``restore_volume`` and ``move_volume`` are new: `volumes <docs/volumes.md>`__.
  - >-
    Volumes - The removal of a node moves its local volumes, and that of a lost one restores them on other nodes. A twin fills its volumes
    before it admits pods. The plans of maintenance and upgrades name the pods that stop, and a restore of etcd the claims without data.
breaking_changes:
  - >-
    Volumes - With ``plainkube_storage`` and a backup repository, every node stores its volumes on the repository's server. Before the
    update, make room there, and let the nodes reach it. The run stops until nodes without etcd have
    `an account of their own <docs/volumes.md#where-backups-are>`__. Annotate claims that need no backup with
    ``backup.plainkube.io/skip: "true"``. Databases need `a dump or commands <docs/volumes.md#databases>`__.
  - >-
    Volumes - ``plainkube_drain_discard`` no longer lets a removal leave volumes behind. Name each claim in ``local_volumes_discard``,
    which deletes it. The activation of a twin needs the same for a local claim without a backup.
