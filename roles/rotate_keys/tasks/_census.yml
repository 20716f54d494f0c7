---
- name: Count the Secrets in etcd by their key
  plainkube.cluster._key_facts: {read: census}
  delegate_to: "{{ cluster_facts.topology.etcd[0].name }}"
  run_once: true
  register: __rotate_keys_census
