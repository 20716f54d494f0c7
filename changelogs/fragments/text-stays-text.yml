---
bugfixes:
  - >-
    Extra arguments - A value in ``*_extra_arguments`` reaches the program exactly as it is written, also with spaces, quotes,
    ``%`` and ``$``. Only ``${CREDENTIALS_DIRECTORY}`` is still replaced. If you have added quotes or doubled ``%`` for systemd,
    remove them. A line break, which dropped all later arguments, is refused.
  - >-
    Extra arguments - An argument replaces the role's own of the same name. Some, such as ``profiling`` and ``node-ip``, had no
    effect. A service with such an argument restarts once. Lists that the cluster depends on, such as
    ``enable-admission-plugins``, are still added to: the description of each variable names them.
  - >-
    Edge - ``check_path`` may contain ``#`` and quotes. ``edge_router_password`` may contain ``#`` and ``!``, at which keepalived
    cut it off. With such a password, two edge hosts hold the shared address until the run has reached both. A password with a
    space, a double quote or a brace is refused.
  - >-
    Backups - Values with ``$``, spaces or quotes in ``plainkube_backup_environment`` are also right in a shell that reads
    ``/etc/plainkube/etcd-backup/environment``.
  - >-
    Inputs - Folders for etcd's data, backups and metrics may contain spaces and ``%``. A number works as the value of a taint
    or of a reserved resource, and emoji work in extra configuration. Name servers and zones that CoreDNS would misread, such
    as ``192.0.2.1#dns.example.org``, are refused.
