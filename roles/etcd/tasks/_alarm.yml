---
- name: Allow writes again if a full database has room now
  plainkube.cluster._step:
    do: etcd.alarm
    connection:
      endpoints: "{{ cluster_facts.etcd_endpoints }}"
      ca_cert: /etc/etcd/pki/ca.crt
      client_cert: /etc/etcd/pki/health.crt
      client_key: /etc/etcd/pki/health.key
    quota: "{{ etcd_quota_bytes }}"
  run_once: true
