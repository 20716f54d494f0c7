---
galaxy_info:
  standalone: false
  description: The old name of workload_audit
argument_specs:
  main:
    short_description: The old name of workload_audit
    description: Runs the role workload_audit, with a warning.
