---
breaking_changes:
  - >-
    Audit log - Changes of workloads, custom resources and most other kinds are logged without their contents. The upgrade restarts the
    API servers for this, one at a time. If you need the contents, add rules to ``control_plane_audit_rules``. A log server no longer
    gets the commands of ``kubectl exec``, the queries of proxied requests and the messages of refusals:
    `the audit log <docs/logs.md#the-audit-log>`__.
  - >-
    Evidence - The archive no longer has the logs of applications and of the ingress controller, or the paths of requests. To collect
    them, set ``evidence_application_logs: true``. In AWX, run the setup again for the survey's new default.
  - >-
    State directory - It gets a ``.gitignore`` with ``*``. If you keep it in Git on purpose, with encryption, add the line ``!*`` after
    that one, or Git misses new keys.
removed_features:
  - Edge - The internal filter ``edge_certificates`` is gone.
security_fixes:
  - >-
    Audit log - It had the environment values and arguments of pods, and the contents of custom resources. The upgrade does not clean
    the existing files or your log server. Change such passwords if others could read them there.
  - >-
    Certificates - If the file in ``log_shipping_certificate`` or ``log_shipping_ca`` also had a key, every user of each host could read
    that key, and ``--diff`` printed it. The upgrade removes it from there. Replace that key. Every input now takes only its part of
    `such a file <docs/files.md#certificates-and-keys>`__.
  - >-
    Edge - The log had the queries of failed requests, and with ``edge_log_requests`` those of all, with any token in them. It now
    has only the paths.
  - >-
    Git - The state directory, the key of ``export_monitoring.yml`` and kubeconfigs could be committed if they were in a work tree. A
    run now `tells Git to ignore <docs/state.md>`__ what it writes. Check that your repository does not already have them.
bugfixes:
  - >-
    Certificates - Files in Ansible Vault now work for the ingress controller, the edge and the log server. The validation refused them.
