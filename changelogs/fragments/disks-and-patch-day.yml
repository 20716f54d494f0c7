---
breaking_changes:
  - >-
    Storage - On XFS or ext4 that is mounted with ``prjquota``, a local volume is `limited to its size <docs/storage.md#sizes>`__. One that
    is almost full or over its size may grow to twice what it has. Raise the sizes that are too small, or set
    ``local_storage_enforce_sizes: false``.
removed_features:
  - >-
    Artifacts - ``tools/artifacts pin`` is gone. Run the playbook ``pin_checksums``. What it has printed into
    ``plainkube_artifact_checksums`` still counts.
major_changes:
  - >-
    Upgrade - A patch release that the catalogue lacks `needs only its number
    <docs/upgrade.md#install-a-patch-release-that-the-catalogue-does-not-have-yet>`__. Its checksums are pinned in ``plainkube-checksums.txt``
    beside the inventory. The playbook ``fill_mirror`` fills a mirror for a `closed network <docs/closed-network.md>`__ without a checkout.
minor_changes:
  - >-
    Monitoring - The alerts ``VolumeOverItsSize`` and ``VolumeAlmostFull`` name the claims of local volumes.
  - >-
    Nodes - The kubelet also evicts pods when a separate disk of containerd runs out of inodes. It restarts once for this, and pods keep running.
bugfixes:
  - >-
    etcd - A pod that filled the disk made the member on its host exit. etcd now `keeps a reserve <docs/etcd.md#pods-fill-the-disk>`__. On
    ext4, it gets the reserved blocks with the mount option ``resuid``. ``etcd_reserved_bytes: 0`` turns that off.
security_fixes:
  - >-
    Artifacts - A publisher's checksum was accepted after a redirect to plain HTTP, where others could have replaced it. That is now refused.
