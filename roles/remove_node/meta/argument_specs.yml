---
argument_specs:
  main:
    short_description: Take a host out of its cluster
    description:
      - Drains the node, removes the etcd member, and deletes the Node object.
      - Only runs as a part of the playbook C(remove_node), which then resets the host and updates the others.
    # +marks: [not_installed]
    options:
      remove_node_host:
        type: str
        # +derived: "{{ host | default('', true) }}"
        # +syntax: checked_elsewhere
        description:
          - Name of the host to remove. The playbook gets it from C(-e host=NAME).
          - Lost hosts can be removed together, with commas between their names.
      remove_node_confirm:
        type: str
        # +derived: "{{ confirm | default('', true) }}"
        # +syntax: checked_elsewhere
        description:
          - Name of the cluster, as a confirmation. The playbook gets it from C(-e confirm=NAME).
      remove_node_lost:
        type: bool
        default: false
        description:
          - The host is powered off for good. Without this, a host that does not answer is not removed.
