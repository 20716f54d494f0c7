---
trivial:
  - Edge - A backend that refuses new connections keeps its open ones while a health check runs.
