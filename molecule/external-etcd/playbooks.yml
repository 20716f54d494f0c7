---
- name: Run every playbook
  ansible.builtin.import_playbook: ../shared/promises.yml
  vars: {scenario_file: test_every_playbook.py}
