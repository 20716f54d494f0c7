---
security_fixes:
  - >-
    API access - ``insecure-skip-tls-verify: "false"`` in a kubeconfig, with quotes, turned the verification of the
    server off. It is now refused, as by kubectl. If you have such a kubeconfig, remove the quotes.
  - >-
    API access - A token with a line break at its end was shown in an error message. It is now accepted. Replace tokens
    that have reached a log in this way.
minor_changes:
  - >-
    Files - Tenants documents, network manifests, kubeconfigs, certificates and checksum files can be UTF-16 or
    Windows-1252 and have a byte order mark. Faults name the file, the line and the path. A file can have at most 32 MiB,
    a million values and 100 levels: `your files <docs/files.md>`__.
bugfixes:
  - >-
    API access - A misspelt user in a kubeconfig was reported as a missing permission of ``system:anonymous``.
  - >-
    Certificates - Certificates and keys for the ingress controller and the edge passed the checks although the servers
    could not load them, for example with a byte order mark or glued together. They are now written as OpenSSL writes
    them, so HAProxy reloads once if a file has text around its blocks. A chain that is cut off is refused. The Ingress
    audit reports such Secrets.
  - >-
    Network - ``network_manifests`` are read as kubectl reads them. A block at the end of a file lost its line break,
    ``12:30`` became 750, and a missing ``---`` dropped an object. Put ``y``, ``n`` and ``1e3`` in quotes if they are text.
  - >-
    Tenants - Mistakes that turned a limit off are refused, with the right name: unknown resources in ``reserve`` and
    ``overcommit``, and quotas that Kubernetes does not count, such as ``nvidia.com/gpu`` and ``count/deployments``. So
    are memory of ``512m`` and CPU of ``500M``. ``pods: 010`` is 10 instead of 8, and a tenant can have a number as its name.
