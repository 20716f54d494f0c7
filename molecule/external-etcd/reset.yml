---
- name: Reset the hosts, with the worker that has joined
  ansible.builtin.import_playbook: ../shared/reset.yml
  vars: {plainkube_workers_group: more_workers}
