---
# Several hosts are only removed together if all of them are lost.
__remove_node_hosts: "{{ cluster_facts['_leaving'].names | default([]) }}"
__remove_node_leaves: "{{ inventory_hostname in __remove_node_hosts }}"
__remove_node_leads: "{{ inventory_hostname == cluster_facts.topology.control_plane[0].name }}"
__remove_node_drains: "{{ 'drain' in __remove_node_plan.stages }}"
