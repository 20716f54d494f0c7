---
argument_specs:
  main:
    short_description: The node-local DNS cache, which answers while cluster DNS is down
    description:
      - Runs CoreDNS as a systemd unit at a link-local address of the host. The kubelet configures pods to use this address.
      - Forwards names of the cluster to cluster DNS over TCP, and all other names directly to your name servers.
      - Configuration changes do not close the port.
    options:
      node_dns_address:
        type: str
        # +derived: "{{ plainkube_node_dns_address }}"
        # +syntax: address
        description:
          - Address of the cache. The same on each node.
      node_dns_cluster_dns:
        type: str
        # +derived: "{{ cluster_facts.dns_service_ip }}"
        # +syntax: address
        description:
          - Address of cluster DNS.
      node_dns_upstreams:
        type: list
        elements: str
        # +derived: "{{ cluster_dns_upstreams }}"
        # +syntax: {"[]": name_server}
        description:
          - Upstream name servers for names outside of the cluster, as addresses or as a resolver file of the host.
      node_dns_zones:
        type: dict
        # +derived: "{{ plainkube_dns_zones }}"
        # +syntax: {".*[]": name_server, "{}": dns_zone}
        description:
          - Zones with their own name servers, as a mapping of zones to lists of addresses.
      node_dns_hosts:
        type: dict
        # +derived: "{{ plainkube_dns_hosts }}"
        # +syntax: {".*[]": address, "{}": host}
        description:
          - Names that the cache answers itself, as a mapping of names to lists of addresses.
      node_dns_entries:
        type: int
        default: 9984
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Maximum number of cached answers for each zone, separately for names that exist and names that do not.
      node_dns_cluster_seconds:
        type: int
        default: 30
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Maximum number of seconds for which names of the cluster are cached.
      node_dns_outside_seconds:
        type: int
        default: 300
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Maximum number of seconds for which other names are cached. Never longer than their TTL.
      node_dns_denial_seconds:
        type: int
        default: 5
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Seconds for which the cache remembers that a name does not exist.
      node_dns_stale:
        type: str
        default: 1h
        # +syntax: go_duration
        # +marks: [tuning]
        description:
          - How long expired answers are still used if the upstream server does not answer.
      node_dns_stale_wait:
        type: str
        default: 200ms
        # +syntax: go_duration?
        # +marks: [tuning]
        description:
          - How long the cache waits for a fresh answer before it returns an expired one.
      node_dns_concurrent:
        type: int
        default: 1000
        # +syntax: 0..
        description:
          - Maximum number of concurrent queries to the upstream name servers. More are refused.
      node_dns_oom_score_adjust:
        type: int
        default: -900
        # +syntax: -1000..1000
        # +marks: [tuning]
        description:
          - OOM score adjustment of the process, from -1000 to 1000. Negative values need CAP_SYS_RESOURCE.
