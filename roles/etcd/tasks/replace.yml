---
# For replace_etcd_member.yml. The member only stops after the other members have removed it.
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Check which member to replace
  ansible.builtin.assert:
    that:
      - not __etcd_replace_refusal
    fail_msg: "{{ __etcd_replace_announcement }} Nothing has been changed yet. {{ __etcd_replace_refusal }}"
    success_msg: "{{ __etcd_replace_announcement }}"
  run_once: true

- name: Check that this is the member's host and that its data is in etcd_data_dir
  plainkube.cluster.etcd_restore_info:
    others: "{{ __etcd_peer_urls.keys() | difference([etcd_replace_member]) }}"
    data_dir: "{{ etcd_data_dir }}"
    kept: ""
  when: inventory_hostname == etcd_replace_member

- name: Read which run has claimed the host
  plainkube.cluster._step: {do: run_lock.read}

- name: Claim the host, so that earlier runs stop
  plainkube.cluster._step: {do: run_lock.take}
  register: __etcd_claim

- name: Replace the member in etcd's member list, unless it is healthy
  plainkube.cluster.etcd_member:
    name: "{{ etcd_replace_member }}"
    peer_urls: ["{{ __etcd_peer_urls[etcd_replace_member] }}"]
    state: replaced
    claim: "{{ __etcd_claim.claim }}"
  module_defaults: &others
    plainkube.cluster.etcd_member: "{{ __etcd_others_connection }}"
  delegate_to: "{{ __etcd_others | first }}"
  run_once: true
  register: __etcd_replaced

- name: Rebuild the member
  when:
    - inventory_hostname == etcd_replace_member
    - __etcd_replaced.action == 'replace' or __etcd_replaced.member.learner
  block:
    # A member that joined in an interrupted run keeps the data that it has fetched since.
    - name: Stop the member and set its data aside
      when: __etcd_replaced.action == 'replace'
      block:
        - name: Stop the member
          plainkube.cluster.units:
            items:
              - {name: etcd.service, state: stopped}

        - name: Set the member's data aside
          plainkube.cluster.etcd_restore:
            state: set_aside
            token: "{{ now(utc=true).strftime('lost-%Y%m%dT%H%M%SZ') }}"
            data_dir: "{{ etcd_data_dir }}"

    - name: Ask the other members, then start this one
      ansible.builtin.include_tasks: "{{ role_path }}/tasks/first_start.yml"

    - name: Wait until the member runs
      plainkube.cluster.units:
        items:
          - {name: etcd.service}
        deadline: 600

    - name: Promote the member as soon as it has caught up
      plainkube.cluster.etcd_member:
        peer_urls: ["{{ __etcd_peer_urls[etcd_replace_member] }}"]
        state: promoted
        wait: 600
      module_defaults: *others
      delegate_to: "{{ __etcd_others | first }}"
      # In check mode, the member is not in the member list.
      when: not ansible_check_mode

- name: Prevent the member from starting without its data
  plainkube.cluster._component:
    name: etcd
  vars:
    __etcd_start_wanted: {}
  when: inventory_hostname == etcd_replace_member

# The alarm CORRUPT outlives the member for which it was raised.
- name: Allow writes again if all members hold the same data
  plainkube.cluster._step:
    do: etcd.alarm
    connection: "{{ __cluster_etcd_connection }}"
    quota: "{{ etcd_quota_bytes }}"
    must_end: true
  run_once: true
  when: not ansible_check_mode

- name: Check that all members are healthy
  plainkube.cluster.health:
    checks: [etcd-member, etcd-members]
