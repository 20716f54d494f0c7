---
- name: Take as long as Ansible needs for the least of runs
  hosts: all
  gather_facts: false
  tasks:
    - {name: Ping, ansible.builtin.ping: {}}
    - {name: Ping again, ansible.builtin.ping: {}}
    - {name: Ping a third time, ansible.builtin.ping: {}}
