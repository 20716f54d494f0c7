---
minor_changes:
  - >-
    Documentation - There are pages about `configuration <docs/configuration.md>`__, `hosts <docs/hosts.md>`__,
    `closed networks <docs/closed-network.md>`__, `what is tested <docs/support.md>`__ and
    `what is not included <docs/not-included.md>`__.
  - >-
    Installation - ``make cluster`` first says what it will download or build, and roughly how long that takes.
    ``tools/artifacts fill --dry-run`` prints the same.
