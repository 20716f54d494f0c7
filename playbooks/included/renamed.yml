---
# The first play of a playbook under its old name. It connects to no host.
- name: Warn about the old name of this playbook
  hosts: "{{ query('plainkube.cluster._hosts') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the versions of Python and ansible-core
      ansible.builtin.import_tasks: "{{ lookup('plainkube.cluster._require_versions', 'tasks/none.yml') }}"

    - name: Warn about the old name of this playbook
      plainkube.cluster._step:
        do: old_names
        old: "playbooks/{{ __cluster_new_playbook | replace('_', '-') }}"
        new: "playbooks/{{ __cluster_new_playbook }}"
      run_once: true
      tags: always
