---
breaking_changes:
  - >-
    Sealed state - It is on by default. Without ``plainkube_state_passphrase``, the first run writes a passphrase to the file
    ``passphrase`` in the state directory. Keep a copy elsewhere. If you have a second controller with its own copy of that directory,
    set the variable there. To seal nothing, set ``plainkube_sealed_state: false``: `state directory <docs/state.md>`__.
  - >-
    Restore - A file without its manifest, and a member whose log is damaged, are refused. To restore them anyway, add ``no_manifest`` or
    ``damaged_log`` to ``plainkube_accept_risks``, or set ``accept_damaged_log`` for the module ``etcd_restore``. Name etcd hosts that
    you have deleted from the inventory in ``etcd_restore_lost_nodes``.
  - Controller - It also needs the Python package ``pynacl``. The steps for Python 3.15 install it.
major_changes:
  - >-
    Backups - Each one carries the cluster's keys, encrypted, and the new playbook ``restore_keys`` gets them out. ``site.yml`` takes the
    first backup. Without a repository, the controller keeps an encrypted copy: `backups <docs/backups.md>`__.
  - >-
    Restore - It can do without hosts that are lost, and their etcd members stop if they return. ``rotate_keys`` can do without them too:
    `restore <docs/restore.md>`__.
minor_changes:
  - >-
    Verification - ``verify_cluster`` compares the members of etcd, checks the link between each pair, and fails on two clusters and on a
    failed or old backup.
  - >-
    Reset - It takes a last backup, and also keeps the snapshots from before upgrades, the data of earlier restores and the audit log. A
    host that you remove keeps no snapshots.
bugfixes:
  - >-
    Backups - A second backup in the same hour deleted the first, and the size limit could leave a single snapshot. Backups on demand now
    stay for a week, and one that is older than a day always stays. The size limit follows the disk, unless you set
    ``etcd_backup_local_mib``.
  - Backups - Damaged data of one member was stored as verified. Another member now confirms each snapshot.
  - Restore - A snapshot with the keys of another cluster replaced the data, and left API servers that did not start. It is now refused.
  - etcd - ``replace_etcd_member`` left the alarm CORRUPT, so all writes still failed.
  - etcd - A restart or a removal of the leader cost the quorum if the other members could not reach each other. It is now refused.
