---
# For jobs that still use a name from 0.3.0. It fails with every --limit and --tags, and connects to no host.
- name: Stop with the new name of this playbook
  hosts: localhost:all
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Stop with the new name of this playbook
      ansible.builtin.fail:
        msg: "This playbook was renamed. Run playbooks/{{ cluster_renamed_playbook }} instead."
      tags: always
