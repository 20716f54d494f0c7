---
galaxy_info:
  standalone: false
  description: Renamed to workload_audit
argument_specs:
  main:
    short_description: Renamed to workload_audit
    description: Only fails with a message that gives the new name.
