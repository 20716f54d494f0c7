---
# F5's NGINX Ingress Controller. Documented in meta/argument_specs.yml.
ingress_nginx_instances: "{{ cluster_facts.ingress_instances if plainkube_ingress == 'nginx' else [] }}"
ingress_nginx_version: "{{ cluster_versions['nginx-ingress'] }}"
ingress_nginx_image: "docker.io/nginx/nginx-ingress:{{ ingress_nginx_version }}"
ingress_nginx_accept_seconds: 15
ingress_nginx_grace_seconds: 300
ingress_nginx_worker_connections: 16384
ingress_nginx_worker_shutdown_timeout: 1h
ingress_nginx_keepalive_min_timeout: 3s
ingress_nginx_keepalive_timeout: 75s
ingress_nginx_read_timeout_seconds: 3600
ingress_nginx_send_timeout_seconds: 3600
ingress_nginx_body_size: "0"
ingress_nginx_cluster_ip: false
ingress_nginx_custom_resources: false
ingress_nginx_snippets: false
ingress_nginx_config_safety: true
ingress_nginx_access_log: true
ingress_nginx_config: {}
ingress_nginx_tolerations:
  - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
  - {key: node-role.kubernetes.io/ingress, operator: Exists, effect: NoSchedule}
ingress_nginx_cpu_request: 200m
ingress_nginx_memory_request: 256Mi
ingress_nginx_memory_limit: 2Gi
