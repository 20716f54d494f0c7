---
trivial:
  - Records - The users, packages and RBAC rules of a component are in its record.
