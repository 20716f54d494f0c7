---
- name: Wait until every workload has its ready pods again
  plainkube.cluster._step:
    do: interruption.after
    accept_risks: "{{ plainkube_accept_risks }}"
    drain_seconds: "{{ plainkube_drain_seconds }}"
  when: __remove_node_drains and __remove_node_leads

- name: Hand the shared addresses over to the other edge hosts
  plainkube.cluster._step: {do: services.hand_over}
  when: "'addresses' in __remove_node_plan.stages and __remove_node_leaves"

- name: Revoke the certificates of the lost host
  ansible.builtin.include_role: {name: plainkube.cluster.control_plane, tasks_from: _members, rolespec_validate: false}
  when: "'revoke' in __remove_node_plan.stages and cluster_is_control_plane"

- name: Remove the member from etcd's member list
  plainkube.cluster.etcd_member:
    peer_urls: "{{ __remove_node_peer_urls }}"
    state: absent
    claim: "{{ __remove_node_claim.claim }}"
  module_defaults: {plainkube.cluster.etcd_member: "{{ __cluster_etcd_connection }}"}
  loop: "{{ __remove_node_plan.members }}"
  loop_control: {loop_var: __remove_node_peer_urls}
  when: "'member' in __remove_node_plan.stages and inventory_hostname == cluster_facts.topology.etcd[0].name"

- name: Stop the kubelet
  plainkube.cluster.units:
    items:
      - {name: kubelet.service, state: stopped}
  when: "'kubelet' in __remove_node_plan.stages and __remove_node_leaves"

- name: Delete the Node object
  plainkube.cluster._step:
    do: delete_nodes
    names: "{{ __remove_node_hosts }}"
    lost: "{{ 'drain' not in __remove_node_plan.stages }}"
  when: "'node' in __remove_node_plan.stages and __remove_node_leads"
