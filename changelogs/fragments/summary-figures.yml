---
trivial:
  - Runs - A warning that stands for several hosts in the summary gives the measurement of each.
