---
# CoreDNS. Documented in meta/argument_specs.yml.
dns_image: "{{ 'coredns' | plainkube.cluster._compute('image_reference', cluster_versions.coredns, cluster_facts.image_sources) }}"
dns_service_ip: "{{ cluster_facts.dns_service_ip }}"
dns_replicas: >-
  {{ [[2, (__cluster_peers.nodes | length / dns_nodes_per_replica) | round(0, 'ceil') | int] | max, __cluster_peers.nodes | length] | min }}
dns_nodes_per_replica: 16
dns_upstreams: [/etc/resolv.conf]
dns_cache_seconds: 30
dns_zones: "{{ plainkube_dns_zones }}"
dns_hosts: "{{ plainkube_dns_hosts }}"
dns_ndots: "{{ plainkube_dns_ndots }}"
dns_memory_limit: 170Mi
