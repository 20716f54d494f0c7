---
galaxy_info:
  standalone: false
  description: Renamed to node_dns
argument_specs:
  main:
    short_description: Renamed to node_dns
    description: Only fails with a message that gives the new name.
