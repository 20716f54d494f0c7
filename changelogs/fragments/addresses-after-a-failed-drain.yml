---
bugfixes:
  - If a drain failed in an upgrade with batches of several nodes, only the first node of the batch took its shared addresses back.
    Now all do.
