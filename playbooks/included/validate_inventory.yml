---
# The first plays of every playbook that needs the groups of the hosts.
- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: require_work.yml

- name: Validate the inventory and variables
  hosts: "{{ lookup('plainkube.cluster._compute', 'cluster_groups') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    # Before the validation, whose failure counts too.
    - name: Note that a regular run begins
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _note_regular_run, rolespec_validate: false, public: true}
      vars: {__cluster_run_has_ended: false}
    # This check reports all faults at once. Ansible's own would stop at the first wrong type.
    - name: Validate the inventory and group the hosts
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: validate, rolespec_validate: false, public: true}
      vars: {__cluster_uses_groups: true}

- name: Open the sealed state
  hosts: _plainkube_etcd
  gather_facts: false
  order: sorted
  # Any failure ends the run. any_errors_fatal would also end it for a lost host, although the task ignores that.
  max_fail_percentage: 0
  tasks:
    - name: Open the sealed state, if there is one
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: open_state, rolespec_validate: false, public: true}
      tags: ["{{ __cluster_tags | default([]) }}"]
