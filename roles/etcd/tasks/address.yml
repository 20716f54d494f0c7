---
# Only for a member with data whose host has another address. members.env keeps the old peer URL until the member list has
# the new one, so the next run continues an interrupted one.
- name: Check that the version stays the same while the address changes
  ansible.builtin.assert:
    that: not __etcd_changes_version
    fail_msg: >-
      The etcd member {{ etcd_name }} cannot change its address and its version in one run. etcd was not changed.
      Run this with -e etcd_version={{ __etcd_found['etcd_installed_version'] }} first.
    quiet: true

- name: Tell the other members the new peer URL
  plainkube.cluster._step:
    do: etcd.peer_url
    name: "{{ etcd_name }}"
    url: "{{ __etcd_peer_url }}"
    connection: &connection
      endpoints: "{{ cluster_facts.etcd_endpoints }}"
      ca_cert: /etc/etcd/pki/ca.crt
      client_cert: /etc/etcd/pki/health.crt
      client_key: /etc/etcd/pki/health.key
  when: etcd_members | length > 1

- name: Restart the member at its new address
  plainkube.cluster._component:
    name: [etcd-files, etcd]
    take_turns: "etcd of {{ plainkube_cluster_name }}"
  vars:
    __etcd_recorded_peer_url: "{{ __etcd_found['etcd_peer_url'] }}"

# It may not have been running before: it cannot start with an address that its host no longer has.
- name: Update the peer URL of the only member
  plainkube.cluster._step: {do: etcd.peer_url, name: "{{ etcd_name }}", url: "{{ __etcd_peer_url }}", connection: *connection}
  when: etcd_members | length == 1 and not ansible_check_mode
