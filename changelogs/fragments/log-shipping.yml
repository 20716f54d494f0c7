---
minor_changes:
  - >-
    Logs - With ``plainkube_log_server``, each host sends its journal and the logs of its containers to a server, as syslog or GELF, and
    queues them on disk while the server is down: `logs <docs/logs.md>`__.
