---
minor_changes:
  - >-
    Changes - etcd, containerd, the pod network and the Kubernetes components check their new command line before they are stopped.
    A restart counts only if the process stays ready for 5 s, and a kubelet's only if its Node is Ready again. The first line of an
    error is the program's own complaint.
  - >-
    Changes - ``verify_cluster.yml`` fails while a change or its rollback is unfinished on a host.
bugfixes:
  - >-
    Changes - A rollback no longer puts back an etcd that cannot read the data, restarts a member that the quorum needs, or happens
    because another member is down. A rollback that fails says so. ``site.yml`` repairs a member that an earlier release put back.
  - >-
    Changes - Two runs can no longer restart two members at once. Restore, reset, defragmentation and the replacement of a member
    take part in the same claim as ``site.yml``.
  - >-
    etcd - A larger ``etcd_quota_bytes`` cures a full database. ``site.yml`` and ``defragment_etcd.yml`` disarm the alarm once every
    member has room.
  - >-
    etcd - Expired certificates are renewed before a pending restart or upgrade, which they used to block.
