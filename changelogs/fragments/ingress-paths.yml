---
minor_changes:
  - >-
    Traefik - New instances match prefixes as Kubernetes specifies, so ``/api`` no longer gets ``/apiary``. Existing
    instances keep their routing, and ``site.yml`` warns until you set ``ingress_traefik_path_matching``:
    `ingress <docs/ingress.md>`__.
  - >-
    Ingress audit - Two new findings of medium severity list the requests that strict path matching would change
    (``strict-paths-change``), and ``Exact`` paths that lose to a prefix (``exact-path-loses``).
  - >-
    Output - With ``--diff``, a CustomResourceDefinition gets one line instead of its whole schema.
bugfixes:
  - >-
    Ingress audit - Snippets that Traefik reads differently, such as ``location ^~ /private``, are reported as
    ``protection-lost`` if snippets are allowed. A redirect with ``$1`` is no longer a finding of high severity.
  - >-
    Ingress controllers - Instances, classes and namespaces with names such as ``2024`` or ``true`` could not be applied.
