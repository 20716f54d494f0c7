---
trivial:
  - Calls on hosts exit sooner.
