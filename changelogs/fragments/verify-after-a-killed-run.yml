---
bugfixes:
  - verify - the smoke test no longer fails with "it is being terminated" when it creates its namespace again right
    after removing the one of an interrupted run.
