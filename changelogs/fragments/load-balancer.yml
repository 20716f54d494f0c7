---
minor_changes:
  - "``plainkube_load_balancer_addresses`` is a pool from which the edge hosts give Services of the type LoadBalancer an address."
bugfixes:
  - The edge no longer refuses connections for a moment when all endpoints of a Service are replaced at once.
