---
argument_specs:
  main:
    short_description: CoreDNS, spread over hosts, with a disruption budget and a cache
    description:
      - Applied to the API from the controller, once per cluster, together with the labels of the nodes.
    options:
      dns_image:
        type: str
        description: Image of CoreDNS.
      dns_service_ip:
        type: str
        description:
          - Address of the cluster DNS Service.
      dns_replicas:
        type: int
        description:
          - Number of CoreDNS pods, each on its own host.
          - By default, one for each O(dns_nodes_per_replica) nodes in the inventory, and at least two if there are several nodes.
      dns_nodes_per_replica:
        type: int
        description:
          - Number of nodes for each CoreDNS pod.
      dns_upstreams:
        type: list
        elements: str
        description:
          - Upstream name servers for names outside of the cluster, as addresses or as a resolver file of the host.
          - If a node has no name server, the default stands for those of the other nodes. Without any, other names do not exist.
      dns_cache_seconds:
        type: int
        description:
          - Maximum number of seconds for which an answer is cached.
      dns_zones:
        type: dict
        description:
          - Zones with their own name servers, as a mapping of zones to lists of addresses.
      dns_hosts:
        type: dict
        description:
          - Names that CoreDNS answers itself, as a mapping of names to lists of addresses.
      dns_ndots:
        type: int
        description:
          - Option C(ndots) of new pods that do not set it. With V(0), nothing is changed, and an existing admission policy stays.
      dns_memory_limit:
        type: str
        description: Memory that one CoreDNS pod may use.
