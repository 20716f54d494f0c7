---
# Only if the installed version differs from the wanted one: checks the version change, and takes a snapshot to return to.
- name: Check that every member allows the version change
  plainkube.cluster.etcd_version_gate:
    endpoints: "{{ cluster_facts.etcd_endpoints }}"
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/health.crt
    client_key: /etc/etcd/pki/health.key
    timeout: 30
    version: "{{ etcd_version }}"
    flags: "{{ etcd_extra_arguments.keys() | list }}"
    data_dir: "{{ etcd_data_dir }}"
    allow_downgrade: "{{ etcd_allow_downgrade }}"
  register: __etcd_gate

- name: Take and verify a snapshot before the version change
  plainkube.cluster.etcd_snapshot:
    endpoints: "{{ cluster_facts.etcd_endpoints }}"
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/health.crt
    client_key: /etc/etcd/pki/health.key
    dest: "{{ etcd_snapshot_dir }}"
    min_age: 600
    min_free: 1G
    keep: 5
  run_once: true
  when: __etcd_gate.move != 'none'
