---
argument_specs:
  main:
    short_description: CoreDNS, spread over hosts, with a disruption budget and a cache
    description:
      - Applied to the API from the controller, once per cluster, together with the labels of the nodes.
    options:
      dns_image:
        type: str
        # +derived: "{{ 'coredns' | plainkube.cluster._compute('image_reference', cluster_versions.coredns, cluster_facts.image_sources) }}"
        # +syntax: image
        description: Image of CoreDNS.
      dns_service_ip:
        type: str
        # +derived: "{{ cluster_facts.dns_service_ip }}"
        # +syntax: address
        description:
          - Address of the cluster DNS Service.
      dns_replicas:
        type: int
        # +derived: >-
        # +  {{ [[2, (__cluster_peers.nodes | length / dns_nodes_per_replica) | round(0, 'ceil') | int] | max, __cluster_peers.nodes | length] | min }}
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Number of CoreDNS pods, each on its own host.
          - By default, one for each O(dns_nodes_per_replica) nodes in the inventory, and at least two if there are several nodes.
      dns_nodes_per_replica:
        type: int
        default: 16
        # +syntax: 1..
        # +marks: [tuning]
        description:
          - Number of nodes for each CoreDNS pod.
      dns_upstreams:
        type: list
        elements: str
        default: [/etc/resolv.conf]
        # +syntax: {"[]": name_server}
        description:
          - Upstream name servers for names outside of the cluster, as addresses or as a resolver file of the host.
          - If a node has no name server, the default stands for those of the other nodes. Without any, other names do not exist.
      dns_cache_seconds:
        type: int
        default: 30
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Maximum number of seconds for which an answer is cached.
      dns_zones:
        type: dict
        # +derived: "{{ plainkube_dns_zones }}"
        # +syntax: {".*[]": name_server, "{}": dns_zone}
        description:
          - Zones with their own name servers, as a mapping of zones to lists of addresses.
      dns_hosts:
        type: dict
        # +derived: "{{ plainkube_dns_hosts }}"
        # +syntax: {".*[]": address, "{}": host}
        description:
          - Names that CoreDNS answers itself, as a mapping of names to lists of addresses.
      dns_ndots:
        type: int
        # +derived: "{{ plainkube_dns_ndots }}"
        # +syntax: 0..15
        description:
          - Option C(ndots) of new pods that do not set it. With V(0), nothing is changed, and an existing admission policy stays.
      dns_memory_limit:
        type: str
        default: 170Mi
        # +syntax: bytes
        description: Memory that one CoreDNS pod may use.
