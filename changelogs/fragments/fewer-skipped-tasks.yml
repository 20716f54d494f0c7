---
trivial:
  - A run skips fewer tasks, and reads the journal of a unit that starts only if it fails.
