---
# If one of these hosts already belongs to a cluster, no new keys are created.
__authorities_hosts: "{{ (cluster_facts.topology.all + cluster_facts.topology.edge) | map(attribute='name') | list }}"
