---
# Frees unused space in etcd's database files: ansible-playbook plainkube.cluster.defragment_etcd
# With --check it only shows what it would do. Run it occasionally: while a member is defragmented, it does not answer for about 5 s per gigabyte.
# Variables: defragment_min_fragmentation=0.45 (unused part of a file), defragment_min_megabytes=100 (size of a file).
# See docs/etcd.md.
# Changes: the database files of etcd. Each member pauses while it is defragmented. A full database loses its old revisions.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Compare the inventory with the cluster's record
  ansible.builtin.import_playbook: included/compare.yml

- name: Defragment etcd
  hosts: _plainkube_etcd
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  vars:
    # AWX surveys may send numbers as text.
    __defragment_part: "{{ defragment_min_fragmentation | default(0.45, true) | float }}"
    __defragment_bytes: "{{ (defragment_min_megabytes | default(100, true) | int) * 1024 * 1024 }}"
  module_defaults:
    group/plainkube.cluster.etcd: &connection
      endpoints: "{{ cluster_facts.etcd_endpoints }}"
      ca_cert: /etc/etcd/pki/ca.crt
      client_cert: /etc/etcd/pki/health.crt
      client_key: /etc/etcd/pki/health.key
      # Hashing a database of several gigabytes takes long.
      timeout: 30
  tasks:
    - name: Read which run has claimed the host
      plainkube.cluster._step: {do: run_lock.read}

    - name: Read the status of etcd
      plainkube.cluster.etcd_info:
      run_once: true
      register: __defragment_info

    - name: Check that all members are healthy and in sync
      ansible.builtin.assert:
        that:
          - __defragment_info.quorum.healthy == __defragment_info.quorum.voters
          - __defragment_info.quorum.voters == cluster_facts.topology.etcd | length
          - __defragment_info.data_agree is true
        fail_msg: "Fix etcd before you defragment it. {{ __defragment_info.problems | join('; ') or 'Its members differ from the inventory' }}"
        quiet: true
      run_once: true

    - name: Decide which members to defragment
      plainkube.cluster.etcd_defragment:
        min_fragmentation: "{{ __defragment_part }}"
        min_size: "{{ __defragment_bytes }}"
        compact_if_full: true
      check_mode: true
      # Only the task after the next one changes something.
      changed_when: false
      run_once: true
      register: __defragment_plan

    - name: Show the plan
      ansible.builtin.debug:
        msg: >-
          {{ 'etcd is full, so its old revisions are dropped first; ' if __defragment_plan.compacted else ''
          }}{% for member in __defragment_plan.members %}{{ member.name }}: {% if member.defragmented
          %}to be defragmented, {{ (member.fragmentation * 100) | round | int }}% of {{ member.size_before | human_readable }} are unused{% else
          %}skipped, {{ member.reason }}{% endif %}{{ '' if loop.last else '; ' }}{% endfor
          %}{{ '; before the leader is defragmented, leadership moves to ' ~ __defragment_plan.leader_moved_to if __defragment_plan.leader_moved_to else '' }}
      run_once: true

    # A scheduled run with nothing to do must not stop another run.
    - name: Claim the host, so that earlier runs stop
      plainkube.cluster._step: {do: run_lock.take}
      register: __defragment_claim
      when: __defragment_plan.members | selectattr('defragmented') | list | length > 0

    - name: Defragment the members one at a time, the leader last
      plainkube.cluster.etcd_defragment:
        min_fragmentation: "{{ __defragment_part }}"
        min_size: "{{ __defragment_bytes }}"
        compact_if_full: true
        claim: "{{ __defragment_claim.claim }}"
      run_once: true
      when: __defragment_claim is not skipped

    - name: Allow writes again if a full database has room now
      plainkube.cluster._step:
        do: etcd.alarm
        connection: *connection
        quota: "{{ etcd_quota_bytes | default(8589934592) }}"
        must_end: true
      run_once: true
      # In check mode, nothing was defragmented.
      when: not ansible_check_mode
