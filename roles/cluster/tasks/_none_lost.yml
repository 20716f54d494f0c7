---
# For plays that take one batch after the other. Ansible goes on after a host has stopped answering, despite any_errors_fatal.
- name: Check that every host that had its turn still answers
  ansible.builtin.assert:
    that: __cluster_queued is subset(ansible_play_hosts)
    fail_msg: >-
      {{ __cluster_queued | difference(ansible_play_hosts) | sort | join(', ') }} stopped answering during this run, so no further host is changed.
      Bring it back, then run this again.
    quiet: true
  run_once: true
