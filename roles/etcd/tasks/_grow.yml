---
- name: Ask etcd for its members
  plainkube.cluster.etcd_info:
  module_defaults: {plainkube.cluster.etcd_info: "{{ __cluster_etcd_connection }}"}
  register: __etcd_cluster
  run_once: true
  # A new cluster does not answer yet. Otherwise, the first start of a member says what is wrong.
  failed_when: false

- name: Add the new members, one at a time
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/_join.yml"
  loop: "{{ __etcd_newcomers }}"
  loop_control: {loop_var: __etcd_newcomer, index_var: __etcd_number}
