---
__ingress_controller_class_controllers:
  traefik: traefik.io/ingress-controller
  nginx: nginx.org/ingress-controller

# The set of the other controller. It only goes if the cluster's variables select this one.
__ingress_controller_replaced: >-
  {{ {'traefik': 'ingress-nginx', 'nginx': 'ingress-traefik'}[ingress_controller_name] if plainkube_ingress == ingress_controller_name else '' }}

# For the objects of both controllers, which this role applies.
__ingress_controller_redirects: "{{ ingress_controller_https_redirect | bool }}"
__ingress_controller_logs_queries: "{{ ingress_controller_log_queries | bool }}"

# An exemption from the workload audit, for the DaemonSet of an instance with a single host.
__ingress_controller_single_host:
  audit.plainkube.io/update-stops-service: "until 9999-12-31: only one host serves this class, so an update interrupts it"

# Marks the IngressClass and the DaemonSet of a strict instance, for later runs and for the audit (module_utils/_kubernetes/metadata.py).
__ingress_controller_strict:
  plainkube.io/path-matching: strict

# One host at a time, each with enough time for its open connections.
__ingress_controller_deadline: >-
  {{ 120 + (ingress_controller_instances | map(attribute='host_names') | map('length') | max | default(1))
     * (ingress_controller_termination_seconds | int + 60) }}
