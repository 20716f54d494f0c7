---
galaxy_info:
  standalone: false
  description: The old name of node_dns
argument_specs:
  main:
    short_description: The old name of node_dns
    description: Runs the role node_dns, with a warning.
