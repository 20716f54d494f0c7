---
major_changes:
  - >-
    Networking - Three hosts are enough for addresses that survive the loss of one. ``plainkube_api_address`` and
    ``plainkube_ingress_address`` move between nodes. Without edge hosts, nodes also serve ``plainkube_load_balancer_addresses``, with
    TCP and UDP: `shared addresses <docs/shared-addresses.md>`__.
minor_changes:
  - >-
    Networking - The condition of a Service of the type LoadBalancer says if it has no ready endpoint, and names each field that cannot
    be honoured.
