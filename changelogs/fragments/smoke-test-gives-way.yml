---
bugfixes:
  - verify - if two runs overlap, the older one no longer removes the smoke test of the newer one, which made both fail.
    It stops, and names the cause.
