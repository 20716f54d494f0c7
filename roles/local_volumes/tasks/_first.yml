---
# It can take hours, so the run does not wait for it.
- name: Start the first backup of existing volumes
  ansible.builtin.command:
    argv: [systemctl, start, --no-block, volume-backup@backup.service] # noqa: command-instead-of-module
  changed_when: false
