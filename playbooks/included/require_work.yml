---
# The first play of every playbook. It ends a run without hosts or without tasks, for which Ansible would report success.
# __cluster_needed_group: the group that must have hosts. Empty if the playbook needs no inventory.
- name: Check that there are hosts and tasks
  hosts: "{{ lookup('plainkube.cluster._compute', 'require_work', __cluster_needed_group | default('all')) }}"
  gather_facts: false
  tasks:
    - name: Check the versions of Python and ansible-core
      ansible.builtin.import_tasks: "{{ lookup('plainkube.cluster._require_versions', 'tasks/none.yml') }}"
