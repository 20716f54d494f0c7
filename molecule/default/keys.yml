---
- name: Rotate keys
  ansible.builtin.import_playbook: ../shared/promises.yml
  vars: {scenario_file: test_keys.py}
