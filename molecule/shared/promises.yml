---
- name: Test whole playbook runs
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Run the scenario's file in tests/promises
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - -m
          - pytest
          - --durations=0
          - "{{ playbook_dir }}/../../tests/promises/{{ scenario_file | default(hostvars[groups['all'] | first].scenario_promises) }}"
      environment:
        LAB_INVENTORY: "{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/inventory"
      register: tests
      changed_when: true
      # With 5, all tests of the file are long, and were left out on request.
      failed_when: tests.rc != 0 and not (tests.rc == 5 and 'deselected' in tests.stdout)
    - name: Show which tests passed
      ansible.builtin.debug:
        msg: "{{ tests.stdout_lines | select('search', ' call |passed') }}"
