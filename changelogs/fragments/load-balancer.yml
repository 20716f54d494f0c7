---
minor_changes:
  - "``plainkube_load_balancer_addresses`` is a pool from which the edge hosts give Services of the type LoadBalancer an address."
