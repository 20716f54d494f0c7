---
- name: Destroy the lab
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Remove the nodes with everything that belongs to them
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ playbook_dir }}/../../extensions/lab/lab.py"
          - destroy
          - --inventory={{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/inventory
      register: lab
      changed_when: lab.stdout is not search('removed nothing')
