---
# Removing a host. Documented in meta/argument_specs.yml.
remove_node_host: "{{ host | default('', true) }}"
remove_node_confirm: "{{ confirm | default('', true) }}"
remove_node_lost: false
