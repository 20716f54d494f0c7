---
major_changes:
  - >-
    Backups - Each `backup <docs/backups.md>`__ carries the cluster's keys, encrypted, for ``restore_keys``. Without a repository, the
    control node keeps a copy. A reset takes a last backup. Restores and key rotations can do without lost hosts.
  - Status - ``status`` shows the cluster's `health on one screen <docs/status.md>`__, and ``schedule_regular_run`` runs ``site`` each week.
  - >-
    Upgrade - A patch release of Kubernetes `needs only its number <docs/upgrade.md>`__, and no longer soaks. ``fill_mirror`` fills an
    air-gapped site's mirror.
  - >-
    Volumes - ``backup_volumes``, ``restore_volume`` and ``move_volume`` are new. The removal of a node
    `moves its local volumes <docs/volumes.md>`__, and a standby cluster restores them.
minor_changes:
  - Hosts - ``shut_down_cluster`` `powers the cluster off <docs/hosts.md>`__ in order.
  - Molecule - You can `try your inventory on containers <docs/molecule.md>`__.
  - Monitoring - New `alerts <docs/alerts.md>`__ cover volumes, the certificates of Ingresses, and the regular run.
  - >-
    Preflight - It refuses a new cluster with plain routes in a VPN. If yours carries the pod network, set ``preflight_try_network: false``.
  - >-
    Runs - ``site`` has a tag for each phase, and rolls back settings that break the cluster's own pods. Its summary names what
    `production <docs/production.md>`__ still lacks. ``--diff`` only shows the content of new files with ``-v``.
bugfixes:
  - >-
    Applications - A kept volume claim lost the Secret with its password. A custom resource that a release took over kept its old values:
    apply it once with ``kubectl apply --server-side --force-conflicts``.
  - Backups - Cleaning up could leave a single snapshot, and damaged data was stored as verified. The size limit now follows the disk.
  - Backups - A new repository stayed empty and untried until the next timer. The run that sets it now takes a backup.
  - Control plane - On a busy host, the API server could keep exiting at its start. It and etcd now have priority on the CPUs.
  - Directories - Other directories than the defaults failed or were ignored, and a restore deleted all of ``etcd_restore_folder``.
  - etcd - A pod that filled the disk stopped the member. etcd now `keeps a reserve <docs/etcd.md>`__, on ext4 with the mount option ``resuid``.
  - Extra variables - Lists of paths and names were split at spaces. Separate them with commas.
  - NGINX - VirtualServers failed with websockets, and answered 502 under load.
