---
trivial:
  - The summary of a run lists hosts by name.
