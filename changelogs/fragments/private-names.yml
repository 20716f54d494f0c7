---
trivial:
  - Private Python packages, classes and steps have the usual names of the field, and each package has one job.
