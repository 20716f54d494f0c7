---
# Services of the type LoadBalancer. Documented in meta/argument_specs.yml.
load_balancer_reach: nodes
load_balancer_reserved: {}
load_balancer_hold_hours: 24
load_balancer_slots: 32
load_balancer_maximum_connections: 6000
load_balancer_idle_seconds: 3600
load_balancer_certificate_days: "{{ plainkube_certificate_days }}"
