---
- name: Create the lab
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Fetch the artifacts that only this scenario needs
      ansible.builtin.command:
        argv: "{{ [ansible_playbook_python, playbook_dir ~ '/../../tools/artifacts', 'fill'] + lab_artifacts | map('regex_replace', '^', '--only=') }}"
      vars:
        lab_artifacts: "{{ hostvars[groups['all'] | first].scenario_artifacts | default([]) }}"
      when: lab_artifacts | length > 0
      register: fill
      changed_when: fill.stdout is search('built|downloaded')
    - name: Create the nodes in the scenario's inventory
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ playbook_dir }}/../../extensions/lab/lab.py"
          - create
          - --inventory={{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/inventory
      register: lab
      changed_when: lab.stdout is not search('were up already')
