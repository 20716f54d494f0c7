minor_changes:
  - >-
    Documentation - `Five steps <docs/install.md>`__ lead from the installation of the collection to a cluster, without a checkout.
    The changelog of 1.1.0 now lists its required actions as breaking changes.
  - >-
    Documentation - The manual is shorter. `Restore <docs/restore.md>`__ has all procedures for lost etcd members and hosts,
    `shared addresses <docs/shared-addresses.md>`__ covers Services of the type LoadBalancer, and `releases <docs/releases.md>`__ the
    stored formats.
  - >-
    Messages - Messages and alerts give the full name of a playbook, such as ``plainkube.cluster.verify_cluster``, which also works
    without a checkout.
known_issues:
  - >-
    Backups - Backups in format 1, which have no tag ``format=``, only record etcd's cluster ID, and every restore changes that. If they
    have several IDs, a restore of ``newest`` or of a time treats them as one cluster only if they follow each other in time and
    revision, and have the same namespace ``kube-system``. To check that, each etcd host downloads the newest backup of each ID, also
    with ``--check``. Otherwise the run asks you to choose a backup by its ID.
  - >-
    Runs - Releases up to 1.1.0 do not check whether a newer release has changed the cluster. Upgrade the collection on all
    controllers, and in AWX.
