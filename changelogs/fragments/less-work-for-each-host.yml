---
trivial:
  - Workers that start together compile each template once, and calls on hosts exit sooner.
