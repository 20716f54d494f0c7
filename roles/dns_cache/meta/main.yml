---
galaxy_info:
  standalone: false
  description: The old name of node_dns
# No argument specification: it would refuse the role's parameters.
