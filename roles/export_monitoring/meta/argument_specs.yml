---
argument_specs:
  main:
    short_description: What your own Prometheus needs for this cluster
    description:
      - Writes the scrape configuration, the alerting rules and a collector's certificate to a directory on the controller. It changes no host.
      - See C(docs/monitoring.md).
    # +marks: [not_installed]
    options:
      export_monitoring_directory:
        type: path
        # +derived: "{{ lookup('env', 'PWD') or '.' }}/prometheus-{{ plainkube_cluster_name }}"
        # +syntax: free
        description: Directory on the controller. By default, C(prometheus-<cluster>) in the current directory.
      export_monitoring_installed_at:
        type: str
        # +derived: "/etc/prometheus/{{ plainkube_cluster_name }}"
        # +syntax: absolute_path
        description: Where the files will be on the host of your Prometheus. By default, C(/etc/prometheus/<cluster>).
      export_monitoring_runbook:
        type: str
        default: alerts.html
        # +syntax: line
        description: The URL at which you will serve C(alerts.html), for the links in alerts.
      export_monitoring_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description: Lifetime of the collector's certificate. By default, C(plainkube_certificate_days).
