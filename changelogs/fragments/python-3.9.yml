---
trivial:
  - The task ``component`` works on hosts with Python 3.9.
