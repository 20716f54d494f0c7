---
prometheus:
  purpose: collects metrics, and evaluates the alerting rules
  hosts: monitoring
  phase: services
  run_by: kube_monitoring/main
  oldest: {prometheus: "2.42", golang-github-prometheus: "2.42"}
  when: "{{ plainkube_monitoring | bool }}"
  option: "`plainkube_monitoring`"
  when_off: remove
  validators:
    inputs: roles.kube_monitoring.hooks.monitoring_faults
  data: [/var/lib/plainkube-prometheus]
  verify: [prometheus]
  packages: {Debian: [prometheus], RedHat: [golang-github-prometheus]}
  ports:
    - {name: http, port: 9090, purpose: web interface and API of Prometheus}
  metrics:
    - {job: prometheus, port: "{{ cluster_ports.prometheus.http }}"}
  certificates:
    - name: collector
      purpose: Prometheus, as the collector of metrics
      certificate: /etc/plainkube/prometheus/collector.crt
      key: /etc/plainkube/prometheus/collector.key
      authority: cluster
      common_name: "{{ __cluster_collector }}"
      usages: [client]
      days: "{{ kube_monitoring_certificate_days }}"
      owner: prometheus
  files:
    - {path: /etc/plainkube/prometheus/ca.crt, content: "{{ lookup('plainkube.cluster._compute', 'keys', 'cluster') }}", mode: "0644"}
    - {template: etc/plainkube/prometheus/prometheus.yml.j2, mode: "0644", validate: promtool check config --syntax-only %s}
    - {template: etc/plainkube/prometheus/rules.yml.j2, mode: "0644", validate: promtool check rules %s}
    - {template: etc/plainkube/prometheus/pages/alerts.html.j2, mode: "0644"}
    - {template: etc/systemd/system/plainkube-prometheus.service.j2, mode: "0600"}
  units:
    - name: plainkube-prometheus.service
      ready: [prometheus]
      also_reads: [/usr/bin/prometheus]
      reads_system_cas: true
      ignores: [/etc/plainkube/prometheus/pages/*]
  checks:
    prometheus:
      type: http
      url: "http://127.0.0.1:{{ cluster_ports.prometheus.http }}/-/ready"
      unit: plainkube-prometheus.service
  cleanup:
    folders: [/etc/plainkube/prometheus, /var/lib/plainkube-prometheus]
  explained:
    certificates: {/etc/plainkube/prometheus/ca.crt: CA of the cluster}

alertmanager:
  purpose: sends alerts to their receivers
  hosts: monitoring
  phase: services
  run_by: kube_monitoring/main
  oldest: {prometheus-alertmanager: "0.22", golang-github-prometheus-alertmanager: "0.22"}
  when: "{{ plainkube_monitoring | bool }}"
  option: "`plainkube_monitoring`"
  when_off: remove
  data: [/var/lib/plainkube-alertmanager]
  verify: [alertmanager]
  packages: {Debian: [prometheus-alertmanager], RedHat: [golang-github-prometheus-alertmanager]}
  ports:
    - {name: http, port: 9093, program: prometheus-alertmanager, purpose: API of Alertmanager}
  metrics:
    - {job: alertmanager, port: "{{ cluster_ports.alertmanager.http }}"}
  files:
    - {template: etc/plainkube/alertmanager/alertmanager.yml.j2, mode: "0640", group: prometheus, secret: true, validate: amtool check-config %s}
    - {template: etc/systemd/system/plainkube-alertmanager.service.j2, mode: "0600"}
  units:
    - name: plainkube-alertmanager.service
      ready: [alertmanager]
      also_reads: [/usr/bin/prometheus-alertmanager]
      reads_system_cas: true
  checks:
    alertmanager:
      type: http
      url: "http://127.0.0.1:{{ cluster_ports.alertmanager.http }}/-/ready"
      unit: plainkube-alertmanager.service
  cleanup:
    folders: [/etc/plainkube/alertmanager, /var/lib/plainkube-alertmanager]

blackbox-exporter:
  purpose: asks whether registries and your URLs answer
  hosts: monitoring
  phase: services
  run_by: kube_monitoring/main
  when: "{{ plainkube_monitoring | bool }}"
  option: "`plainkube_monitoring`"
  when_off: remove
  verify: [blackbox-exporter]
  packages: {Debian: [ca-certificates, prometheus-blackbox-exporter], RedHat: [ca-certificates, golang-github-prometheus-blackbox-exporter]}
  ports:
    - {name: http, port: 9115, program: prometheus-blackbox-exporter, purpose: probes for Prometheus}
  files:
    - {template: etc/plainkube/blackbox-exporter/modules.yml.j2, mode: "0640", group: prometheus, secret: true}
    - {template: etc/systemd/system/plainkube-blackbox-exporter.service.j2, mode: "0600"}
  units:
    - name: plainkube-blackbox-exporter.service
      ready: [blackbox-exporter]
      also_reads: [/usr/bin/prometheus-blackbox-exporter]
      reads_system_cas: true
  checks:
    blackbox-exporter:
      type: http
      url: "http://127.0.0.1:{{ cluster_ports['blackbox-exporter'].http }}/-/healthy"
      unit: plainkube-blackbox-exporter.service
  cleanup:
    folders: [/etc/plainkube/blackbox-exporter]

# Without the option, the group of monitoring hosts may be somebody else's. This tells a run that it was the cluster's.
monitoring-note:
  purpose: notes that the cluster has monitoring hosts
  hosts: control_plane
  phase: services
  run_by: kube_monitoring/main
  when: "{{ plainkube_monitoring | bool }}"
  option: "`plainkube_monitoring`"
  when_off: remove
  files:
    - {path: /etc/plainkube/monitored, content: "# Managed by plainkube.cluster. This cluster has monitoring hosts.\n", mode: "0644"}
