---
# The node-local DNS cache. Documented in meta/argument_specs.yml.
node_dns_address: "{{ plainkube_node_dns_address }}"
node_dns_cluster_dns: "{{ cluster_facts.dns_service_ip }}"
node_dns_upstreams: "{{ cluster_dns_upstreams }}"
node_dns_zones: "{{ plainkube_dns_zones }}"
node_dns_hosts: "{{ plainkube_dns_hosts }}"
node_dns_entries: 9984
node_dns_cluster_seconds: 30
node_dns_outside_seconds: 300
node_dns_denial_seconds: 5
node_dns_stale: 1h
node_dns_stale_wait: 200ms
node_dns_concurrent: 1000
node_dns_oom_score_adjust: -900
