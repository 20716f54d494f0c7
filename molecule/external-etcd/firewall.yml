---
- name: Test the host firewall, and add a worker
  ansible.builtin.import_playbook: ../shared/promises.yml
  vars: {scenario_file: test_firewall.py}

- name: Test the other guards
  ansible.builtin.import_playbook: ../shared/promises.yml
  vars: {scenario_file: test_guards.py}
