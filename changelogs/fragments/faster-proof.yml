---
minor_changes:
  - verify - a run that finds a recent smoke test ends about a second sooner.
