---
galaxy_info:
  standalone: false
  description: The old name of workload_audit
# No argument specification: it would refuse the role's parameters.
