bugfixes:
  - >-
    NGINX - POSTs no longer get 502 from a pod that closes its connections. Server-sent events and uploads are no longer buffered. Snippets
    in ``ingress_nginx_config`` are added to those of the role instead of replacing them: `NGINX <docs/ingress-nginx.md>`__.
  - >-
    NGINX - One faulty Ingress, or one for a headless Service, stopped all others. ``ingress_nginx_config_safety`` is now on, which slows
    down the start with hundreds of Ingresses. ``ingress_nginx_cluster_ip`` is off, and the run removes the annotations that it has written.
  - >-
    NGINX - A host now gives up the shared address and leaves the edge before its pod stops, and when NGINX hangs. The update replaces the
    pods. The old ones cannot announce their end, so this one rollout still loses requests.
  - >-
    Ingress - If another controller has the IngressClass of an instance, the run asks for another ``class``. It advised deleting that one.
  - >-
    Ingress audit - The corrections for F5's NGINX were wrong for ``rewrite-target``, ``proxy-buffering`` and rate limits. None is offered any
    more for a value that the controller refuses.
security_fixes:
  - >-
    Ingress audit - The correction of ``force-ssl-redirect`` for F5's NGINX served plain HTTP, and is withdrawn. If you have applied it, give
    that Ingress ``spec.tls``.
