---
galaxy_info:
  standalone: false
  description: Renamed to quota
argument_specs:
  main:
    short_description: Renamed to quota
    description: Only fails with a message that gives the new name.
