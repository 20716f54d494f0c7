---
galaxy_info:
  standalone: false
  description: The old name of quota
argument_specs:
  main:
    short_description: The old name of quota
    description: Runs the role quota, with a warning.
