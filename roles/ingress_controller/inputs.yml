---
host_or_all:
  - ingress_controller_reserved_hosts[].host
namespace:
  - ingress_controller_reserved_hosts[].namespaces[]
