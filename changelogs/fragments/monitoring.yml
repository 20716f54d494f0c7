---
minor_changes:
  - >-
    ``plainkube_metrics`` serves the metrics of all components to a collector with its own certificate, and runs metrics-server,
    kube-state-metrics and node exporter. ``playbooks/export_monitoring.yml`` writes the configuration for your own Prometheus.
  - "``plainkube_monitoring`` runs Prometheus and Alertmanager with the collection's alerts on the hosts of the group ``monitoring``."
bugfixes:
  - Edge hosts without ``plainkube_zone`` no longer cause a warning about zones.
