---
argument_specs:
  main:
    short_description: HAProxy on hosts outside the cluster, in front of ingress, Services and the API
    description:
      - >-
        Runs the distribution's haproxy with one readable configuration file. The service edge-backends updates backends that follow the cluster through
        haproxy's socket, without a reload. Reloads keep open connections.
      - C(docs/edge.md) describes the path of a packet, how to drain a host, and troubleshooting.
    options:
      edge_services:
        type: list
        elements: dict
        # +derived: "{{ cluster_edge_services }}"
        # +syntax: free
        # +marks: [per_host]
        description:
          - Services with all defaults filled in, as C(cluster_edge_services) has them.
      edge_address:
        type: str
        # +derived: "{{ plainkube_edge_address }}"
        # +syntax: address?
        description:
          - Address that keepalived assigns to one of the edge hosts at a time. If empty, keepalived is not installed.
      edge_interface:
        type: str
        # +derived: "{{ plainkube_edge_interface }}"
        # +syntax: interface?
        description:
          - Interface of this host for O(edge_address).
      edge_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description:
          - Lifetime in days of the client certificate with which edge-backends reads from the API.
      edge_packages:
        type: dict
        default:
          Debian: [haproxy, iproute2, openssl, socat]
          RedHat: [haproxy, iproute, openssl, socat]
        # +syntax: {".*[]": line}
        description: Distribution packages to install, by family of the distribution as Ansible names it.
      edge_address_packages:
        type: dict
        default:
          Debian: [keepalived]
          RedHat: [keepalived]
        # +syntax: {".*[]": line}
        description:
          - Additional packages for hosts that share O(edge_address).
      edge_maximum_connections:
        type: int
        default: 8000
        # +syntax: 0..
        description:
          - Maximum number of concurrent client connections. Each needs two file descriptors and about 34 KiB of memory.
      edge_hard_stop_after:
        type: str
        default: 1h
        # +syntax: haproxy_duration
        # +marks: [tuning]
        description:
          - >-
            How long the old process keeps its connections after a reload. Set it to the maximum duration of websockets. The old processes need memory until
            then.
      edge_timeouts:
        type: dict
        default: {}
        # +syntax:
        # +  ".check": haproxy_interval
        # +  ".connect": haproxy_interval
        # +  ".http-keep-alive": haproxy_interval
        # +  ".*": haproxy_duration
        # +  "{}": haproxy_timeout_name
        description:
          - >-
            Timeouts that differ from the defaults, by haproxy's names. The defaults are C(connect) 3s, C(client) 10m and C(server) 10m (without data, so
            uploads and downloads can take longer), C(http-request) 30s, C(http-keep-alive) 75s, C(queue) 30s, C(check) 3s (5s for API servers) and
            C(tunnel) 1h (websockets and TCP connections without data).
      edge_check_interval:
        type: str
        default: 1s
        # +syntax: haproxy_interval
        # +marks: [tuning]
        description:
          - Interval between health checks of a backend.
          - An API server whose state is changing is checked twice a second instead.
          - For API servers, the default stands for C(2s), because the interval also limits the TLS handshake of a check.
      edge_check_fall:
        type: int
        default: 2
        # +syntax: 1..
        # +marks: [tuning]
        description:
          - Number of consecutive failed health checks after which a backend is marked down.
      edge_check_rise:
        type: int
        default: 2
        # +syntax: 1..
        # +marks: [tuning]
        description:
          - Number of consecutive successful health checks after which a backend is marked up. This does not apply to API servers.
      edge_slow_start:
        type: str
        default: 10s
        # +syntax: haproxy_duration
        # +marks: [tuning]
        description:
          - How long the traffic to a recovered backend increases gradually. API servers get their full share immediately.
      edge_retries:
        type: int
        default: 3
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - >-
            How often a failed connection to a backend is retried, each time with another backend. A request that may have reached a backend is repeated only
            if it is a GET or HEAD without any response.
      edge_metrics_address:
        type: str
        default: 127.0.0.1
        # +syntax: listen_address
        description:
          - Address on which haproxy serves metrics for Prometheus, on port 8404 at C(/metrics).
      edge_log_requests:
        type: bool
        default: false
        description:
          - Log each request and connection, in addition to the log of the ingress controller. Otherwise, only errors are logged. Queries are never logged.
      edge_router_id:
        type: int
        default: 51
        # +syntax: 1..255
        description:
          - VRRP router ID of this group of hosts, from 1 to 255. It must be unique in the network segment.
      edge_router_password:
        type: str
        default: ""
        # +syntax: checked_elsewhere
        no_log: true
        description:
          - >-
            VRRP password of the group. VRRP uses 8 characters and sends them unencrypted, so it protects against mistakes, not against attackers. Empty for
            none. It cannot contain spaces, double quotes or braces.
