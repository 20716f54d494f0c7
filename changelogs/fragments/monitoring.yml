---
major_changes:
  - >-
    Monitoring - ``plainkube_metrics`` serves the metrics of all components, and runs metrics-server, kube-state-metrics and node exporter.
    ``plainkube_monitoring`` adds Prometheus and Alertmanager, and ``export_monitoring.yml`` configures your own instead:
    `monitoring <docs/monitoring.md>`__.
bugfixes:
  - Inventory - Edge hosts without ``plainkube_zone`` no longer cause a warning about zones.
