---
argument_specs:
  main:
    short_description: The metrics of all components, for a collector with its certificate
    description:
      - With C(plainkube_metrics), runs a TLS proxy in front of the metrics of each host, and metrics-server, kube-state-metrics and node exporter.
        Without, removes them.
      - Set its inputs for all hosts. See C(docs/monitoring.md).
    options:
      kube_metrics_server:
        type: bool
        default: true
        description: Whether to run metrics-server, for C(kubectl top) and autoscaling.
      kube_metrics_server_image:
        type: str
        # +derived: >-
        # +  {{ 'metrics-server' | plainkube.cluster._compute('image_reference', cluster_versions['metrics-server'], cluster_facts.image_sources) }}
        # +syntax: image
        description: Image of metrics-server. By default, the one in the catalogue.
      kube_metrics_state:
        type: bool
        default: true
        description: Whether to run kube-state-metrics. The alerts about pods, Services, nodes and quotas need it.
      kube_metrics_state_image:
        type: str
        # +derived: >-
        # +  {{ 'kube-state-metrics' | plainkube.cluster._compute('image_reference', cluster_versions['kube-state-metrics'], cluster_facts.image_sources) }}
        # +syntax: image
        description: Image of kube-state-metrics. By default, the one in the catalogue.
      kube_metrics_node_exporter:
        type: bool
        default: true
        description: Whether to run the distribution's node exporter on every host. The alerts about backups and certificates need it.
      kube_metrics_textfile_directory:
        type: str
        default: /var/lib/prometheus/node-exporter
        # +syntax: directory
        description: Directory of node exporter's textfile collector. It must be the same as C(host_metrics_folder) and C(etcd_backup_metrics_folder).
      kube_metrics_close_pod_ports:
        type: bool
        default: true
        description:
          - Whether NetworkPolicies keep other pods from reading the metrics of CoreDNS, the ingress controller and kube-state-metrics.
          - They allow all other ports. Turn this off if you have your own policies for these pods, or scrape them from inside the cluster.
      kube_metrics_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description: Lifetime of the proxy's certificate. By default, C(plainkube_certificate_days).
