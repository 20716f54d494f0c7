minor_changes:
  - >-
    Monitoring - There are Prometheus alerts for crashing containers, Services without endpoints, nodes, etcd, the API, DNS,
    quotas, the ingress and registries. Each says what users notice and what to do: `alerts <docs/alerts.md>`__.
  - >-
    Monitoring - The alerts for backups and certificates name the host, and their advice has moved from ``summary`` to the
    annotation ``action``. ``EtcdBackupTooOld`` and ``EtcdRehearsalTooOld`` have the label ``cluster``.
