---
- name: Create the containers
  hosts: localhost
  connection: local
  gather_facts: false
  become: false
  vars:
    trial: "{{ lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/trial"
  tasks:
    - name: Create a container for each host of the cluster
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ playbook_dir }}/../lab/lab.py"
          - create
          - --inventory={{ trial }}
          - --like={{ lookup('env', 'INVENTORY') }}
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      environment: {PYTHONPATH: "{{ playbook_dir }}/../../../../.."}
      register: lab
      changed_when: lab.stdout is not search('were up already')
