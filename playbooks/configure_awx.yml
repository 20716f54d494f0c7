---
# Creates the project, inventory, templates, workflows and schedules in AWX: ansible-playbook plainkube.cluster.configure_awx -e @awx.yml
# docs/awx.md describes awx.yml. This needs the collection awx.awx.
# Changes: objects in AWX, and nothing in the cluster.
- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: included/require_work.yml
  vars:
    __cluster_needed_group: ""

- name: Set up AWX
  hosts: localhost
  gather_facts: false
  vars:
    ansible_connection: local
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    # Included instead of imported, so that only this playbook needs awx.awx.
    - name: Create the project, templates, workflows and schedules
      ansible.builtin.include_role: {name: plainkube.cluster.awx_setup}
