---
log-shipping:
  purpose: sends the journal and the logs of containers to the log server
  hosts: and_edge
  when: "{{ plainkube_log_server != '' }}"
  option: "`plainkube_log_server`"
  when_off: remove
  verify: [log-shipping]
  packages: {Debian: [ca-certificates, rsyslog, rsyslog-gnutls], RedHat: [ca-certificates, rsyslog, rsyslog-gnutls]}
  files:
    - path: /etc/plainkube/log-shipping/ca.crt
      state: "{{ 'file' if log_shipping_ca else 'absent' }}"
      content: "{{ log_shipping_ca and lookup('plainkube.cluster._pem', log_shipping_ca) }}\n"
      mode: "0644"
    - path: /etc/plainkube/log-shipping/client.crt
      state: "{{ 'file' if log_shipping_certificate else 'absent' }}"
      content: "{{ log_shipping_certificate and lookup('plainkube.cluster._pem', log_shipping_certificate) }}\n"
      mode: "0644"
    - path: /etc/plainkube/log-shipping/client.key
      state: "{{ 'file' if log_shipping_certificate_key else 'absent' }}"
      content: "{{ log_shipping_certificate_key and lookup('plainkube.cluster._pem', log_shipping_certificate_key) }}\n"
      mode: "0600"
      secret: true
    - {template: etc/plainkube/log-shipping/rsyslog.conf.j2, mode: "0644"}
    - {template: etc/systemd/system/plainkube-log-shipping.service.j2, mode: "0600"}
  units:
    - name: plainkube-log-shipping.service
      ready: [log-shipping]
      also_reads: [/usr/sbin/rsyslogd]
  checks:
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
