---
- name: Maintain a host, and remove another
  ansible.builtin.import_playbook: ../shared/promises.yml
  vars: {scenario_file: test_maintenance_and_removal.py}
