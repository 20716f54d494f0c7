---
argument_specs:
  main:
    short_description: Addresses for Services of the type LoadBalancer
    description:
      - With C(plainkube_load_balancer_addresses), the edge hosts give each such Service an address and forward its TCP ports. Without, removes this.
      - Without edge hosts, the role C(shared_addresses) lets nodes do it, with the reservations, the hold and the lifetime that are set here.
      - See C(docs/shared-addresses.md).
    options:
      load_balancer_reach:
        type: str
        default: nodes
        description:
          - V(nodes) forwards to the node ports of nodes with endpoints.
          - V(pods) forwards to the pods, and sets routes to them. The edge hosts must be in the nodes' network.
        choices: [nodes, pods]
      load_balancer_reserved:
        type: dict
        default: {}
        # +syntax: {"{}": address, ".*": namespace}
        description: Addresses of the pool, each with the only namespace whose Services may ask for it with C(loadBalancerIP).
      load_balancer_hold_hours:
        type: int
        default: 24
        # +syntax: 0..
        description: For this long, an address that a Service has given up goes to no other namespace. V(0) frees it at once.
      load_balancer_slots:
        type: int
        default: 32
        # +syntax: 1..
        description: How many nodes or pods one port of a Service can have.
      load_balancer_maximum_connections:
        type: int
        default: 6000
        # +syntax: 0..
        description: Connections of all Services together, on one edge host.
      load_balancer_idle_seconds:
        type: int
        default: 3600
        # +syntax: 1..
        description: A connection without data is closed after this time.
      load_balancer_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description: Lifetime of its client certificate. By default, C(plainkube_certificate_days).
