---
# Documented in meta/argument_specs.yml.
export_monitoring_directory: "{{ lookup('env', 'PWD') or '.' }}/prometheus-{{ plainkube_cluster_name }}"
export_monitoring_installed_at: "/etc/prometheus/{{ plainkube_cluster_name }}"
export_monitoring_runbook: alerts.html
export_monitoring_certificate_days: "{{ plainkube_certificate_days }}"
