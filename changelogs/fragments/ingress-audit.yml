breaking_changes:
  - >-
    Ingress - With Traefik, the API refuses a new Ingress, or a change, with which a path loses to one that Kubernetes ranks lower, such as the
    ``Exact`` path ``/login`` to the ``Prefix`` ``/``. Run ``audit_ingress.yml``, and correct the manifests of such Ingresses before you create
    them again: `exact paths <docs/ingress.md#exact-paths-need-a-priority>`__.
bugfixes:
  - >-
    Ingress audit - It called Ingresses ready that got a 404, for example with a middleware of Traefik's CRDs or an ExternalName Service. They
    are now the finding ``not-served``, of high severity.
  - >-
    Ingress audit - It took minutes for long lists of addresses, paths or hosts, and offered corrections that were too large to apply. A finding
    now names at most five other Ingresses for each host or path.
  - >-
    Files - A file can have 512 MiB instead of 32 MiB, so that the audits can read the saved pods of a cluster with 500 nodes.
