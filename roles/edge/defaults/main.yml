---
# HAProxy in front of the cluster. Documented in meta/argument_specs.yml.
edge_services: "{{ cluster_edge_services }}"
edge_address: "{{ plainkube_edge_address }}"
edge_interface: "{{ plainkube_edge_interface }}"
edge_certificate_days: "{{ plainkube_certificate_days }}"
edge_packages:
  Debian: [haproxy, iproute2, openssl, socat]
  RedHat: [haproxy, iproute, openssl, socat]
edge_address_packages:
  Debian: [keepalived]
  RedHat: [keepalived]
edge_maximum_connections: 8000
edge_hard_stop_after: 1h
edge_timeouts: {}
edge_check_interval: 1s
edge_check_fall: 2
edge_check_rise: 2
edge_slow_start: 10s
edge_retries: 3
edge_metrics_address: 127.0.0.1
edge_log_requests: false
edge_router_id: 51
edge_router_password: ""
