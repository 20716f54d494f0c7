---
trivial:
  - The task ``component`` works on hosts with Python 3.9.
  - A host with Python 3.8 is told that it is too old, instead of failing with a ``TypeError``.
