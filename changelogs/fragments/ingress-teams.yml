security_fixes:
  - >-
    Ingress - One namespace could get the requests of another, with an Ingress or a route for the same host name, or just because their
    names were similar, such as ``web-api`` in ``shop`` and ``api`` in ``shop-web``. A host name now belongs to the first namespace that uses it,
    and the API refuses names that Traefik or NGINX would confuse: `teams <docs/ingress.md#teams-that-do-not-trust-each-other>`__.
  - >-
    Ingress - The access logs of Traefik, NGINX and the edge had query strings, which often contain tokens. The upgrade replaces the ingress
    pods. Delete older logs. For the controllers, ``ingress_controller_log_queries: true`` brings query strings back.
breaking_changes:
  - >-
    Ingress - The first run stops if several namespaces use one host name, and prints the ``ingress_controller_reserved_hosts`` that keep them.
    An Ingress or a route with a wildcard, or without a host name, uses all names that it matches. The run also stops if the controller confuses
    two backends, Ingresses or Secrets: rename one of them. Add the host names that namespaces will share later, for example in tests.
  - >-
    Ingress - Traefik redirects plain HTTP to HTTPS for each host name that an Ingress lists under ``tls``, except for ACME's path. Before the
    upgrade, give an Ingress the annotation ``plainkube.io/plain-http: "true"`` if its clients need plain HTTP. A load balancer of your own that
    ends TLS must be in ``trusted_proxies`` and send ``X-Forwarded-Proto``, or clients get into a loop. The run can only stop for proxies that the
    inventory names. ``ingress_controller_https_redirect: false`` turns the redirect off.
  - >-
    Ingress - Control-plane hosts run the unit ``plainkube-ingress-guard`` on port 10280 of loopback. Make the first run for all of them, without
    ``--limit``: an API server without it admits no new Ingress or route.
  - >-
    Ingress - ``ingress_traefik_reserved_hosts`` is now ``ingress_controller_reserved_hosts``, and also applies to NGINX. Rename it.
