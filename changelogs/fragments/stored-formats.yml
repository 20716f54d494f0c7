---
minor_changes:
  - >-
    Stored formats - The state directory, the sealed state, hosts, backups, manifests and journals record the version of their
    format, and a release refuses what is newer than it knows. The first run adds a file to the state directory and to each host,
    without a restart: `stored formats <docs/formats.md>`__.
bugfixes:
  - >-
    Workload audit - Built-in rules that are newer than the baseline only warn, so an audit that passed with a baseline of 0.3.0
    passes again. To enforce them, write a new baseline.
  - >-
    Restore - ``newest`` works again with backups that 0.3.0 took before and after a restore, if their data proves that
    they are from one cluster.
