---
__export_monitoring_directory: "{{ export_monitoring_directory | expanduser | realpath }}"
__export_monitoring_files:
  ca.crt: "{{ lookup('plainkube.cluster._compute', 'keys', 'cluster') }}"
  alerts.html: "{{ lookup('plainkube.cluster._compute', 'alerts_page') }}"
  scrape.yml:
    scrape_configs: "{{ lookup('plainkube.cluster._compute', 'scrape_jobs', directory=export_monitoring_installed_at) }}"
  rules.yml:
    groups: "{{ lookup('plainkube.cluster._compute', 'alert_rules', runbook=export_monitoring_runbook) }}"
  inhibitions.yml:
    inhibit_rules: "{{ lookup('plainkube.cluster._compute', 'alert_inhibitions') }}"
