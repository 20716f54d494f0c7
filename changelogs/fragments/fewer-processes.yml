---
trivial:
  - Runs - After a change, a host reads only the keys that it affects.
  - Checks - A check that accepts any certificate does not load the system's CAs.
