---
minor_changes:
  - verify - the smoke test waits up to a minute if its namespace is still terminating when it creates it. A run that
    starts right after a killed one can still fail with "it is being terminated".
