---
breaking_changes:
  - >-
    Modules - In ``authorities``, the option ``signer`` replaces ``issuer`` of an authority, which made a CA that could
    sign for anybody. The option ``payload`` of ``artifacts``, ``certificates`` and ``files``, which was not for
    playbooks, is gone.
  - >-
    Variables - ``cluster_checks`` no longer contains the built-in checks. ``health`` and ``units`` know them by their
    names as before, and the variable adds your own.
