breaking_changes:
  - >-
    Extra settings - ``node_extra_config``, ``kube_proxy_extra_config``, ``container_runtime_extra_config`` and ``ingress_traefik_extra_config``
    are merged with the role's settings, and a program that has some restarts once. A mapping no longer replaces the role's whole mapping. In
    containerd's TOML, put each key below its table: one before the first table no longer belongs to runc's options.
  - >-
    Extra settings - The validation refuses keys that turn a safeguard off as a side effect, such as the API server's ``authorization-config``,
    ``authentication-config`` and ``admission-control-config-file``, and keys without a value. Use what the message names instead:
    `extra settings <docs/configuration.md#extra-settings>`__.
bugfixes:
  - >-
    Ingress - Traefik crashed if ``ingress_traefik_extra_config`` had a section that the role writes too, such as ``providers``. It served
    nothing if a middleware had the name of one of the role's, or if ``ingress_traefik_every_request`` named a missing one. Both are now refused.
