---
argument_specs:
  main:
    short_description: The pod network
    description:
      - >-
        C(bridge) connects the pods of a host to a bridge. A small service maintains routes to the pods of all other nodes. All hosts must be in one network
        segment.
      - C(flannel) uses flannel's routes, or its tunnel if hosts are in several segments or the network between them is not trusted.
      - C(none) installs no network, and applies the manifests of your own.
    options:
      network_kind:
        type: str
        choices: [bridge, flannel, kube_router, none]
        # +derived: "{{ plainkube_network }}"
        # +marks: [per_cluster]
        description:
          - The pod network, the same on all nodes.
      network_backend:
        type: str
        choices: [vxlan, host-gw, wireguard]
        # +derived: "{{ plainkube_network_backend }}"
        description:
          - How flannel forwards packets between hosts.
      network_direct_routing:
        type: bool
        default: false
        description:
          - With flannel's V(vxlan), use plain routes to hosts in the same segment, and the tunnel only to other segments.
      network_manifests:
        type: list
        elements: path
        default: []
        # +syntax: free
        description: Files on the controller with the manifests of your own network, applied together with O(network_kind=none).
      network_own_deadline:
        type: int
        # +derived: "{{ 300 if network_manifests | length > 0 or __cluster_has_early_applications else 20 }}"
        # +syntax: 0..
        # +marks: [tuning, per_host]
        description:
          - Seconds to wait until a node is ready with O(network_kind=none).
          - The default is short without O(network_manifests) and early applications, because you install your network either before the run or after it.
      network_address:
        type: str
        # +derived: "{{ plainkube_address }}"
        # +syntax: address
        description:
          - Address of this host to which other hosts send pod traffic.
      network_address_ipv6:
        type: str
        # +derived: "{{ plainkube_address_ipv6 }}"
        # +syntax: address?
        description:
          - The same for IPv6, if pods have IPv6 addresses.
      network_mtu:
        type: int
        # +derived: "{{ plainkube_pod_mtu }}"
        # +syntax: 0..65535
        description:
          - MTU of pods in bytes. With V(0), it is the MTU of the host's interface minus the overhead of the pod network.
      network_masquerade:
        type: bool
        default: true
        description:
          - Masquerade packets that leave the pod network with the address of their host. Switch it off if your routers know the pod network.
      network_bridge_name:
        type: str
        default: cni0
        # +syntax: interface
        description: Name of the bridge on each host.
      network_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description: Lifetime of its certificates, in days.
