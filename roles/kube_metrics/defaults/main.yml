---
# The metrics of the cluster. Documented in meta/argument_specs.yml.
kube_metrics_server: true
kube_metrics_server_image: >-
  {{ 'metrics-server' | plainkube.cluster._compute('image_reference', cluster_versions['metrics-server'], cluster_facts.image_sources) }}
kube_metrics_state: true
kube_metrics_state_image: >-
  {{ 'kube-state-metrics' | plainkube.cluster._compute('image_reference', cluster_versions['kube-state-metrics'], cluster_facts.image_sources) }}
kube_metrics_node_exporter: true
kube_metrics_textfile_directory: /var/lib/prometheus/node-exporter
kube_metrics_close_pod_ports: true
kube_metrics_certificate_days: "{{ plainkube_certificate_days }}"
