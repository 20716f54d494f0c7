---
metrics-proxy:
  purpose: serves the metrics of this host and its pods to the collector
  hosts: and_edge
  phase: services
  before:
    - {tasks: _objects, hosts: first_control_plane}
  oldest: {haproxy: "2.4"}
  when: "{{ plainkube_metrics | bool }}"
  option: "`plainkube_metrics`"
  when_off: remove
  verify: [metrics-proxy]
  packages: {Debian: [haproxy, openssl], RedHat: [haproxy, openssl]}
  ports:
    - name: https
      port: 9900
      program: haproxy
      from: [monitoring]
      purpose: metrics, for the collector's certificate
      tls: {certificate: /etc/plainkube/metrics/proxy.crt}
  objects: [objects/collector.yml.j2]
  object_set: metrics
  certificates:
    - name: metrics-proxy
      purpose: metrics proxy, as a server and as a client of the controller manager and the scheduler
      certificate: /etc/plainkube/metrics/proxy.crt
      key: /etc/plainkube/metrics/proxy.key
      authority: cluster
      common_name: "plainkube:metrics-proxy"
      ip_addresses: ["{{ plainkube_address }}"]
      usages: "{{ ['server', 'client'] if cluster_is_control_plane else ['server'] }}"
      days: "{{ kube_metrics_certificate_days }}"
  files:
    - {path: /etc/plainkube/metrics/ca.crt, content: "{{ lookup('plainkube.cluster._compute', 'keys', 'cluster') }}", mode: "0644"}
    - {template: etc/plainkube/metrics/proxy.cfg.j2, mode: "0644"}
    - {template: etc/systemd/system/plainkube-metrics-proxy.service.j2, mode: "0600"}
  units:
    - name: plainkube-metrics-proxy.service
      ready: [metrics-proxy]
      also_reads: [/usr/sbin/haproxy]
  checks:
    metrics-proxy:
      type: tcp
      host: "{{ plainkube_address }}"
      port: "{{ cluster_ports['metrics-proxy'].https }}"
      unit: plainkube-metrics-proxy.service
  cleanup:
    folders: [/etc/plainkube/metrics]
  explained:
    certificates: {/etc/plainkube/metrics/ca.crt: CA of the cluster}

pod-targets:
  purpose: tells the collector which pods of this node have metrics
  hosts: nodes
  phase: services
  when: "{{ plainkube_metrics | bool }}"
  option: "`plainkube_metrics`"
  when_off: remove
  verify: [pod-targets]
  ports:
    - {name: http, port: 9903, purpose: the pods of this node that have metrics}
  files:
    - {path: /usr/local/lib/plainkube/pod-targets, entry_point: roles/kube_metrics/files/pod_targets.py}
    - {template: etc/plainkube/pod-targets/configuration.json.j2, mode: "0644"}
    - {template: etc/systemd/system/plainkube-pod-targets.service.j2, mode: "0600"}
  units:
    - {name: plainkube-pod-targets.service, ready: [pod-targets]}
  checks:
    pod-targets:
      type: http
      url: "http://127.0.0.1:{{ cluster_ports['pod-targets'].http }}/targets/kube-dns"
      unit: plainkube-pod-targets.service
  cleanup:
    folders: [/etc/plainkube/pod-targets]

node-exporter:
  purpose: metrics of this host, its backups and its certificates
  hosts: and_edge
  phase: services
  when: "{{ plainkube_metrics | bool and kube_metrics_node_exporter | bool }}"
  option: "`plainkube_metrics` and `kube_metrics_node_exporter`"
  when_off: remove
  verify: [node-exporter]
  packages: {Debian: [prometheus-node-exporter], RedHat: [node-exporter]}
  ports:
    # Not 9100, which a node exporter of the site may use.
    - {name: metrics, port: 9901, program: prometheus-node-exporter, purpose: metrics of the host}
  metrics:
    - {job: node-exporter, port: "{{ cluster_ports['node-exporter'].metrics }}", honor_labels: true}
  files:
    - {path: "{{ kube_metrics_textfile_directory | normpath }}", state: directory, shared: true}
    - {template: etc/systemd/system/plainkube-node-exporter.service.j2, mode: "0600"}
  units:
    - name: plainkube-node-exporter.service
      ready: [node-exporter]
      also_reads: [/usr/bin/prometheus-node-exporter]
  checks:
    node-exporter:
      type: http
      url: "http://127.0.0.1:{{ cluster_ports['node-exporter'].metrics }}/"
      unit: plainkube-node-exporter.service

unit-metrics:
  purpose: metrics about whether the units of all components run
  hosts: and_edge
  phase: services
  when: "{{ plainkube_metrics | bool and kube_metrics_node_exporter | bool }}"
  option: "`plainkube_metrics` and `kube_metrics_node_exporter`"
  when_off: remove
  files:
    - {path: /usr/local/lib/plainkube/unit-metrics, entry_point: plugins/module_utils/_host/unit_metrics.py}
    - {template: etc/systemd/system/plainkube-unit-metrics.service.j2, mode: "0600"}
  units:
    - {name: plainkube-unit-metrics.service}
  cleanup:
    folders: [/var/lib/prometheus/node-exporter/plainkube-units.prom]

metrics-server:
  purpose: the CPU and memory usage of nodes and pods, for kubectl top and autoscaling
  hosts: nodes
  phase: services
  when: "{{ plainkube_metrics | bool and kube_metrics_server | bool }}"
  option: "`plainkube_metrics` and `kube_metrics_server`"
  when_off: remove
  images:
    - {name: metrics-server, version: "{{ cluster_versions['metrics-server'] }}"}
  objects: [objects/metrics-server.yml.j2]
  object_set: metrics

kube-state-metrics:
  purpose: metrics about the objects in the API
  hosts: nodes
  phase: services
  when: "{{ plainkube_metrics | bool and kube_metrics_state | bool }}"
  option: "`plainkube_metrics` and `kube_metrics_state`"
  when_off: remove
  images:
    - {name: kube-state-metrics, version: "{{ cluster_versions['kube-state-metrics'] }}"}
  objects: [objects/kube-state-metrics.yml.j2]
  object_set: metrics
  metrics:
    - {job: kube-state-metrics, port: 9902, namespace: kube-system, selector: {app.kubernetes.io/name: kube-state-metrics}, honor_labels: true}
