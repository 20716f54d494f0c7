---
# For playbooks without preflight. The rest of the run skips hosts that do not answer here.
- name: Find out which hosts answer
  ansible.builtin.ping:
  any_errors_fatal: false

- name: Check that etcd and the control plane answer
  ansible.builtin.assert:
    that: __cluster_unreachable | length == 0
    fail_msg: >-
      {{ __cluster_unreachable | join(', ') }}: no answer. This playbook needs all etcd and control-plane hosts: start these first.
      If they are lost, run {{ cluster_facts.topology.etcd | map(attribute='name') | list | plainkube.cluster._compute('way_out', __cluster_unreachable) }}
    quiet: true
  run_once: true
  vars:
    __cluster_unreachable: "{{ cluster_facts.needed_hosts | intersect(ansible_play_hosts_all) | difference(ansible_play_hosts) }}"
