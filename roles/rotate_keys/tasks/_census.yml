---
- name: Count the Secrets in etcd by their key
  plainkube.cluster._step: {do: key_facts.census, connection: "{{ __cluster_etcd_connection }}"}
  delegate_to: "{{ cluster_facts.topology.etcd[0].name }}"
  run_once: true
  register: __rotate_keys_census
