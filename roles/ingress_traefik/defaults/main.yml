---
# Traefik as the ingress controller. Documented in meta/argument_specs.yml.
ingress_traefik_instances: "{{ cluster_facts.ingress_instances if plainkube_ingress == 'traefik' else [] }}"
ingress_traefik_image: "{{ 'traefik' | plainkube.cluster._compute('image_reference', cluster_versions.traefik, cluster_facts.image_sources) }}"
ingress_traefik_gateway_api_version: "{{ cluster_versions['gateway-api'] }}"
ingress_traefik_path_matching: auto
ingress_traefik_accept_seconds: 15
ingress_traefik_grace_seconds: 300
ingress_traefik_read_timeout_seconds: 3600
ingress_traefik_write_timeout_seconds: 0
ingress_traefik_idle_timeout_seconds: 620
ingress_traefik_keep_alive_seconds: "{{ ingress_traefik_accept_seconds // 2 }}"
ingress_traefik_backend_dial_timeout_seconds: 1
ingress_traefik_backend_idle_timeout_seconds: 90
ingress_traefik_attempts: 5
ingress_traefik_throttle_milliseconds: 500
ingress_traefik_tls_minimum_version: "1.2"
ingress_traefik_tls_cipher_suites: "{{ cluster_cipher_suites }}"
ingress_traefik_access_log: true
ingress_traefik_access_log_headers: [X-Request-Id, User-Agent]
ingress_traefik_tracing_endpoint: ""
ingress_traefik_tracing_sample_rate: 0.0
ingress_traefik_log_level: INFO
ingress_traefik_middlewares: {}
ingress_traefik_every_request: []
ingress_traefik_ingress_nginx_options: {}
ingress_traefik_extra_config: {}
ingress_traefik_tolerations:
  - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
  - {key: node-role.kubernetes.io/ingress, operator: Exists, effect: NoSchedule}
ingress_traefik_cpu_request: 200m
ingress_traefik_memory_request: 128Mi
ingress_traefik_memory_limit: 1Gi
ingress_traefik_buffers_size: 4Gi
