---
trivial:
  - Tenants - A task without the option ``confinement`` keeps the labels that the admission policy selects.
  - Tenants - An unchanged admission policy is not applied again.
