---
log-shipping:
  purpose: sends the journal and the logs of containers to the log server
  hosts: and_edge
  phase: services
  oldest: {rsyslog: "8.2108"}
  when: "{{ plainkube_log_server != '' }}"
  option: "`plainkube_log_server`"
  when_off: remove
  validators:
    inputs: plugins.module_utils._contract.log_server.log_server_faults
    certificates: plugins.plugin_utils._pki.server_certificates.of_log_server
  verify: [log-shipping, log-reader-unit]
  packages: {Debian: [ca-certificates, rsyslog, rsyslog-gnutls], RedHat: [ca-certificates, rsyslog, rsyslog-gnutls]}
  ports:
    - {name: metrics, port: 9904, program: log-reader, purpose: metrics about waiting and lost logs}
  metrics:
    - {job: logs, port: "{{ cluster_ports['log-shipping'].metrics }}"}
  files:
    - path: /etc/plainkube/log-shipping/ca.crt
      state: "{{ 'file' if log_shipping_ca else 'absent' }}"
      content: "{{ log_shipping_ca and lookup('plainkube.cluster._compute', 'pem', log_shipping_ca) }}\n"
      mode: "0644"
    - path: /etc/plainkube/log-shipping/client.crt
      state: "{{ 'file' if log_shipping_certificate else 'absent' }}"
      content: "{{ log_shipping_certificate and lookup('plainkube.cluster._compute', 'pem', log_shipping_certificate) }}\n"
      mode: "0644"
    - path: /etc/plainkube/log-shipping/client.key
      state: "{{ 'file' if log_shipping_certificate_key else 'absent' }}"
      content: "{{ log_shipping_certificate_key and lookup('plainkube.cluster._compute', 'pem', log_shipping_certificate_key, key=true) }}\n"
      mode: "0600"
      secret: true
    - {template: etc/plainkube/log-shipping/apparmor.j2, mode: "0644"}
    - {template: etc/plainkube/log-shipping/rsyslog.conf.j2, mode: "0644"}
    - {template: etc/systemd/system/plainkube-log-shipping.service.j2, mode: "0600"}
    - {path: /usr/local/lib/plainkube/log-reader, entry_point: roles/log_shipping/files/log_reader.py}
    - {template: etc/systemd/system/plainkube-log-reader.service.j2, mode: "0600"}
  units:
    - name: plainkube-log-shipping.service
      ready: [log-shipping]
      also_reads: [/usr/sbin/rsyslogd]
    - {name: plainkube-log-reader.service, ready: [log-reader], ignores: [/etc/plainkube/log-shipping/*]}
  checks:
    log-reader:
      type: http
      url: "http://127.0.0.1:{{ cluster_ports['log-shipping'].metrics }}/metrics"
      unit: plainkube-log-reader.service
    # A host that release 1.0.0 has set up has no reader.
    log-reader-unit: {type: unit, name: plainkube-log-reader.service, former: plainkube-log-shipping.service, unit: plainkube-log-reader.service}
    # Only for verify_cluster.yml.
    log-server:
      type: _log_server
      url: "{{ plainkube_log_server }}"
      server_name: "{{ log_shipping_server_name }}"
      ca: "{{ log_shipping_ca and '/etc/plainkube/log-shipping/ca.crt' }}"
      certificate: "{{ log_shipping_certificate and '/etc/plainkube/log-shipping/client.crt' }}"
      key: "{{ log_shipping_certificate and '/etc/plainkube/log-shipping/client.key' }}"
      hint: renew the server's certificate, or correct log_shipping_ca and log_shipping_server_name
    # It does not ask the server: one that is down must not fail a run.
    log-shipping:
      type: unit
      name: plainkube-log-shipping.service
      unit: plainkube-log-shipping.service
  cleanup:
    folders: [/etc/plainkube/log-shipping, /var/lib/private/plainkube]
    links: [/var/lib/plainkube/log-shipping]
  explained:
    certificates:
      /etc/plainkube/log-shipping/ca.crt: CA of the log server
      /etc/plainkube/log-shipping/client.crt: rsyslog, as a client of the log server
