---
trivial:
  - The internal actions are typed functions, which one internal action calls.
