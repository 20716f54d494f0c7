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
