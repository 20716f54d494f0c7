---
argument_specs:
  main:
    short_description: HAProxy on loopback, the local load balancer for the API servers
    description:
      - The kubelet, kube-proxy and the pod network connect to C(plainkube_api_port) on C(127.0.0.1).
        haproxy forwards each connection to an API server that is ready.
      - A change of the API servers needs only a reload, which keeps open connections.
    options:
      api_proxy_servers:
        type: list
        elements: dict
        # +derived: "{{ cluster_facts.topology.control_plane }}"
        # +syntax: {"[].address": address}
        description: The API servers.
        options:
          name:
            type: str
            required: true
            description: Name of the host.
          address:
            type: str
            required: true
            description: Address on which the API server listens.
          address_ipv6:
            type: str
            description: IPv6 address of the host. The API servers do not listen on it.
          zone:
            type: str
            description: Failure domain of the host.
      api_proxy_check_interval:
        type: str
        # +derived: "{{ 2 * __cluster_check_factor }}s"
        # +syntax: haproxy_interval
        # +marks: [tuning]
        description: >-
          Interval between health checks of a healthy API server. One that has failed a check is checked every second. After two failed checks
          it gets no connections until it has been ready for five seconds. With fewer than three servers, one successful check is enough.
          The default is C(2s) for up to 100 nodes. The default and the interval after a failure are twice as long for up to 200 nodes,
          three times as long for up to 300, and so on. So an API server gets at most 50 checks a second from all nodes, 100 while it is down,
          and 200 while its state changes.
      api_proxy_maximum_connections:
        type: int
        default: 4000
        # +syntax: 0..
        description: Maximum number of concurrent connections.
