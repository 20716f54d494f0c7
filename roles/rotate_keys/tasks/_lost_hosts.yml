---
# remove_node.yml needs the state directory, and a rotation needs every member and node. So a control-plane host removes the lost ones.
- name: Read the status of etcd
  plainkube.cluster.etcd_info:
  module_defaults: {plainkube.cluster.etcd_info: "{{ __cluster_etcd_connection }}"}
  delegate_to: "{{ cluster_facts.topology.etcd[0].name }}"
  register: __rotate_keys_etcd

- name: Read the nodes
  ansible.builtin.command:
    argv: [/usr/local/bin/kubectl, --kubeconfig=/etc/kubernetes/admin.conf, get, nodes, --output=json]
  register: __rotate_keys_nodes
  check_mode: false
  changed_when: false

- name: Check that the lost hosts do not run
  plainkube.cluster._step:
    do: lost_hosts.plan
    etcd: "{{ __rotate_keys_etcd }}"
    nodes: "{{ __rotate_keys_nodes.stdout }}"
    confirm: "{{ rotate_keys_confirm }}"
    cluster_name: "{{ plainkube_cluster_name }}"
  register: __rotate_keys_removal

- name: Remove the lost members from etcd's member list
  plainkube.cluster.etcd_member:
    peer_urls: "{{ __rotate_keys_peer_urls }}"
    state: absent
  module_defaults: {plainkube.cluster.etcd_member: "{{ __cluster_etcd_connection }}"}
  delegate_to: "{{ cluster_facts.topology.etcd[0].name }}"
  loop: "{{ __rotate_keys_removal.members }}"
  loop_control: {loop_var: __rotate_keys_peer_urls}

- name: Delete the Node objects of the lost hosts
  ansible.builtin.command:
    argv: >-
      {{ ['/usr/local/bin/kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', 'delete', 'node', '--ignore-not-found']
         + cluster_facts['_leaving'].names }}
  register: __rotate_keys_deletion
  changed_when: __rotate_keys_deletion.stdout | length > 0
