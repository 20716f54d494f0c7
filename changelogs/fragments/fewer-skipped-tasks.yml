---
trivial:
  - A run skips fewer tasks on etcd hosts, and reads the journal of a unit that starts only if it fails.
