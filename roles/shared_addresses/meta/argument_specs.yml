---
argument_specs:
  main:
    short_description: Addresses that move between nodes
    description:
      - Runs keepalived on the nodes for C(plainkube_api_address), C(plainkube_ingress_address) and, without edge hosts, C(plainkube_load_balancer_addresses).
      - Without these addresses, removes it. It needs the role C(preflight) in the same play. See C(docs/shared-addresses.md).
    options: {}
