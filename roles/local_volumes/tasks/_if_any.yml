---
- name: Back up the volumes, if they have a repository
  ansible.builtin.import_tasks: _now.yml
  when: __local_volumes_has_backups
