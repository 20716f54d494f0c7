---
# Applies the audit's rules as admission policies: ansible-playbook plainkube.cluster.apply_guard_rails
# Then label namespaces one by one: kubectl label namespace NAME plainkube.io/guard-rails=warn (or audit, or deny)
# See docs/audit.md.
# Changes: admission policies in the API.
- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: included/require_work.yml

- name: Apply the guard rails
  hosts: "{{ lookup('plainkube.cluster._compute', 'cluster_groups') }}"
  strategy: linear
  gather_facts: false
  order: sorted
  tasks:
    - name: Open the sealed state, if there is one
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: open_state, rolespec_validate: false, public: true}
    - name: Apply the guard rails as admission policies
      ansible.builtin.import_role: {name: plainkube.cluster.guard_rails, public: true}
