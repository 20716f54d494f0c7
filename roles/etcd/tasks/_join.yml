---
# A learner has no vote, so a member that never starts costs no quorum. The next run continues an interrupted one.
- name: Add one member
  when: inventory_hostname == __etcd_newcomer
  module_defaults:
    plainkube.cluster.etcd_member: "{{ __cluster_etcd_connection }}"
    plainkube.cluster.etcd_snapshot: "{{ __cluster_etcd_connection }}"
  block:
    - name: Take and verify a snapshot before etcd grows
      plainkube.cluster.etcd_snapshot:
        dest: "{{ etcd_snapshot_dir }}"
        min_age: 600
        keep: 5
      when: __etcd_number == 0

    - name: Check that no later run has started
      plainkube.cluster._step: {do: run_lock.take}
      register: __etcd_claim

    - name: "Add as a learner: {{ __etcd_newcomer }}"
      plainkube.cluster.etcd_member:
        name: "{{ etcd_name }}"
        peer_urls: ["{{ __etcd_peer_url }}"]
        claim: "{{ __etcd_claim.claim }}"
      when: not __etcd_found['etcd_has_data']

    - name: Ask the other members, then start this one
      ansible.builtin.include_tasks: "{{ role_path }}/tasks/first_start.yml"
      when: not __etcd_found['etcd_has_data']

    - name: Promote the member as soon as it has caught up
      plainkube.cluster.etcd_member:
        peer_urls: ["{{ __etcd_peer_url }}"]
        state: promoted
        wait: 600
        claim: "{{ __etcd_claim.claim }}"
      when: not ansible_check_mode
