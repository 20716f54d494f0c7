---
bugfixes:
  - >-
    Backups - With etcd 3.6, which Kubernetes 1.35 and 1.36 use, backups failed with ``etcdutl failed to hash the restored copy``. If your cluster runs one of
    these, run ``site.yml`` and then ``backup_etcd.yml``.
