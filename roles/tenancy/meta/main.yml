---
galaxy_info:
  standalone: false
  description: The old name of quota
# No argument specification: it would refuse the role's parameters.
