---
argument_specs:
  main:
    short_description: Prometheus and Alertmanager, with the collection's alerts
    description:
      - With C(plainkube_monitoring), runs the distribution's Prometheus, Alertmanager and blackbox exporter on the monitoring hosts.
        They listen on loopback.
      - Removes them from other hosts, but keeps their data. See C(docs/monitoring.md).
    options:
      kube_monitoring_receivers:
        type: list
        elements: dict
        default: []
        # +syntax:
        # +  "[].*_configs[].*_key": secret
        # +  "[].*_configs[].*password": secret
        # +  "[].*_configs[].*secret": secret
        # +  "[].*_configs[].*token": secret
        # +  "[].*_configs[].api_url": secret
        # +  "[].*_configs[].webhook_url": secret
        # +  "[].webhook_configs[].url": secret
        # +marks: [per_host]
        description:
          - Alertmanager's C(receivers), in its own format. Without any, nobody is notified.
          - Mark texts that contain Alertmanager's templates with C(!unsafe).
        no_log: true
      kube_monitoring_routes:
        type: list
        elements: dict
        default: []
        # +syntax: free
        # +marks: [per_host]
        description:
          - Alertmanager's C(routes), in its own format. Without any, every receiver gets every alert.
          - An alert that no route matches goes to the first receiver.
      kube_monitoring_heartbeat_url:
        type: str
        default: ""
        # +syntax: url?
        # +marks: [per_host]
        description: A URL of an outside service that gets a POST request each minute, for as long as Prometheus and Alertmanager work.
        no_log: true
      kube_monitoring_probes:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": url}
        description: URLs that must answer with a status of 2xx, such as the health checks of your applications.
      kube_monitoring_registries:
        type: list
        elements: str
        # +derived: "{{ lookup('plainkube.cluster._compute', 'registry_urls') }}"
        # +syntax: {"[]": url}
        description: URLs of registries that must answer. By default, C(/v2/) of the nodes' mirrors and private registries.
      kube_monitoring_rule_groups:
        type: list
        elements: dict
        default: []
        # +syntax: free
        description: Your own groups of rules, in Prometheus' format. Mark texts that contain its templates with C(!unsafe).
      kube_monitoring_url:
        type: str
        # +derived: "http://localhost:{{ cluster_ports.prometheus.http }}"
        # +syntax: url
        description: The URL at which people reach Prometheus, for the links in alerts. By default, that of an SSH tunnel.
      kube_monitoring_retention_days:
        type: int
        default: 15
        # +syntax: 1..
        description: How long Prometheus keeps metrics.
      kube_monitoring_retention_gib:
        type: int
        default: 10
        # +syntax: 1..
        description: Disk space in GiB above which Prometheus deletes the oldest metrics earlier.
      kube_monitoring_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description: Lifetime of the collector's certificate. By default, C(plainkube_certificate_days).
