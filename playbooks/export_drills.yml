---
# Writes the experiments for Chaos Toolkit: ansible-playbook plainkube.cluster.export_drills -e drill_export_dir=FOLDER
# They call the playbooks with the inventory of this command. It connects to no host.
# See docs/drills.md.
# Changes: nothing. It writes the experiments on the controller.
- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: included/require_work.yml

- name: Export the drills
  hosts: localhost
  gather_facts: false
  vars:
    ansible_connection: local
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Export the drills
      ansible.builtin.import_role: {name: plainkube.cluster.drill, tasks_from: _export, rolespec_validate: false}
