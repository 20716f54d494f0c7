---
breaking_changes:
  - >-
    Artifacts - containerd 2.3.4 has left the catalogue, because it does not start with the drop-in that NVIDIA's GPU Operator writes.
    It was never a default. If you have chosen it, set ``plainkube_versions: {containerd: 2.3.7}``.
  - >-
    NGINX - The API refuses to add ``nginx.org/websocket-services`` to an Ingress, unless that has ``nginx.org/location-snippets``. It
    broke websockets, which work without it. Remove it from your manifests and values.
bugfixes:
  - >-
    Applications - An object with an emoji could not be applied, and edits of it in a release were not reverted. Some control characters
    and line separators in values and JSON files were changed or refused. A release with such values gets one new revision.
  - Applications - No chart could be rendered in a cluster with more than about 2,200 kinds.
  - >-
    Applications - A custom resource that an upgrade of a release took over from another tool kept its old values. If that has happened
    to one, apply its manifest once with ``kubectl apply --server-side --force-conflicts``.
  - >-
    Controller - The requirements exclude the Python package ``kubernetes`` 36.0.0 and 36.0.1, which do not send tokens.
  - >-
    Drains - Admission webhooks took the plan's dry run of an eviction for a real one, so ``--check`` could make an operator restart a
    pod. If a webhook refuses, the plan now names it instead of a PodDisruptionBudget.
  - Explanations - ``explain_service`` could not follow kube-proxy's rules on a host without ``/etc/protocols``.
  - NGINX - Websockets failed on every VirtualServer.
  - >-
    TLS - From Python 3.13 on, downloads and the modules for the API refused a CA without the extension for its key usage, which curl and
    kubectl accept.
