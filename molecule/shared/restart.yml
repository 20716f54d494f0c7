---
- name: Restart all nodes
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Stop and start the nodes
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ playbook_dir }}/../../extensions/lab/lab.py"
          - restart
          - --inventory={{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/inventory
      changed_when: true
