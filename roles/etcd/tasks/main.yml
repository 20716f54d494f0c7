---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Prepare a member that is new, has expired certificates, or changes its version or address
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/prepare.yml"
  when: >-
    __etcd_is_not_inspected or __etcd_changes_version or __etcd_changes_address or __etcd_is_starting
    or __etcd_may_have_expired or __etcd_has_expired_authority

- name: Run etcd, followers first
  plainkube.cluster._component:
    name: [etcd-files, etcd]
    take_turns: "etcd of {{ plainkube_cluster_name }}"
    defer: [etcd-leads]
  register: __etcd_member

- name: Run the etcd leader
  plainkube.cluster._component:
    name: [etcd-files, etcd]
    take_turns: "etcd of {{ plainkube_cluster_name }}"
  when: __etcd_member.deferred

- name: Watch the member's peers
  plainkube.cluster._component:
    name: etcd-watch

- name: Allow writes again if a full database has room now
  plainkube.cluster._etcd_alarm:
    endpoints: "{{ cluster_facts.etcd_endpoints }}"
    ca_cert: /etc/etcd/pki/ca.crt
    client_cert: /etc/etcd/pki/health.crt
    client_key: /etc/etcd/pki/health.key
    quota: "{{ etcd_quota_bytes }}"
  run_once: true
  when: __etcd_may_be_full

- name: Prevent the member from starting without its data
  plainkube.cluster._component:
    name: etcd
  vars:
    __etcd_start_wanted: {}
  when: not __etcd_found['etcd_has_data']
