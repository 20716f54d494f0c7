---
__kube_monitoring_is_here: "{{ 'monitoring' in cluster_kinds }}"

__kube_monitoring_removable:
  - {unit: plainkube-blackbox-exporter.service, files: /etc/plainkube/blackbox-exporter}
  - {unit: plainkube-alertmanager.service, files: /etc/plainkube/alertmanager}
  - {unit: plainkube-prometheus.service, files: /etc/plainkube/prometheus}
