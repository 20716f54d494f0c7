---
# The node-local DNS cache. Documented in meta/argument_specs.yml.
dns_cache_address: "{{ plainkube_dns_cache_address }}"
dns_cache_cluster_dns: "{{ cluster_facts.dns_service_ip }}"
dns_cache_upstreams: "{{ cluster_dns_upstreams }}"
dns_cache_zones: "{{ plainkube_dns_zones }}"
dns_cache_hosts: "{{ plainkube_dns_hosts }}"
dns_cache_entries: 9984
dns_cache_cluster_seconds: 30
dns_cache_outside_seconds: 300
dns_cache_denial_seconds: 5
dns_cache_stale: 1h
dns_cache_stale_wait: 200ms
dns_cache_concurrent: 1000
dns_cache_oom_score_adjust: -900
