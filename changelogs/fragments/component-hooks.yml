---
trivial:
  - Component records name their validators, their preflight check and their tasks around a drain. Steps get their inputs as arguments.
