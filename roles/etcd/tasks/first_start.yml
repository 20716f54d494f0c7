---
# Only for a member without data, which is either new or has lost it.
- name: Ask the other members whether this one may start without data
  plainkube.cluster._step:
    do: etcd.first_start
    cluster: "{{ plainkube_cluster_name }}"
    name: "{{ etcd_name }}"
    members: "{{ __etcd_peer_urls }}"
    facts: __preflight_facts
    looked_variable: __etcd_looked
    connection:
      ca_cert: /etc/etcd/pki/ca.crt
      client_cert: /etc/etcd/pki/peer.crt
      client_key: /etc/etcd/pki/peer.key
  register: __etcd_first_start

# The first member is only ready together with the others, and with --forks 1 hosts start one after the other.
- name: Start the member without waiting for the others
  plainkube.cluster._component:
    name: etcd
    wait: false
