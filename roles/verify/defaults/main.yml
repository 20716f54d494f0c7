---
# The checks at the end of a run. Documented in meta/argument_specs.yml.
verify_deadline: 120
# After its only API server has restarted, CoreDNS can pause twice for a minute, and the cache keeps its old answer for 30 s more.
verify_ways_deadline: "{{ 30 if cluster_facts.topology.control_plane | length > 1 else 150 }}"
verify_workload: true
verify_maximum_age_hours: 24
verify_image: "{{ 'agnhost' | plainkube.cluster._compute('image_reference', cluster_versions.agnhost, cluster_facts.image_sources) }}"
verify_namespace: plainkube-verify
verify_host_port: "{{ 0 if plainkube_network == 'none' else 29999 }}"
verify_outside: "{{ cluster_facts.topology.control_plane | map(attribute='address') | map('regex_replace', '$', ':' ~ plainkube_api_port) | list }}"
verify_ingress: "{{ cluster_facts.ingress_instances }}"
