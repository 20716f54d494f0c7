---
trivial:
  - verify - the message about a Service that was removed during the smoke test names the possible causes.
