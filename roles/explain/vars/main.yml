---
__explain_nodes: "{{ cluster_facts.topology.nodes | map(attribute='name') | list }}"
__explain_hosts: "{{ cluster_facts.topology.kinds | list }}"
# The host that shows the full description of a Service.
__explain_main_node: >-
  {{ (cluster_facts.topology.control_plane | map(attribute='name') | select('in', ansible_play_hosts) | list + ansible_play_hosts) | first
     if explain_only_host == 'all' else explain_only_host }}
__explain_is_meant: "{{ explain_only_host in ['all', inventory_hostname] }}"
