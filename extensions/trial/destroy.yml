---
- name: Destroy the containers
  hosts: localhost
  connection: local
  gather_facts: false
  become: false
  vars:
    trial: "{{ lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/trial"
  tasks:
    - name: Remove the containers and the state of their cluster
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ playbook_dir }}/../lab/lab.py"
          - destroy
          - --inventory={{ trial }}
        removes: "{{ trial }}/hosts.json"
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      environment: {PYTHONPATH: "{{ playbook_dir }}/../../../../.."}
