---
bugfixes:
  - >-
    Backups - ``site.yml`` accepts the first backup repository of a cluster that has local snapshots, instead of reporting that it no longer exists.
