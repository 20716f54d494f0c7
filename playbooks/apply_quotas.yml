---
# Applies the quotas of tenants, from plainkube_tenants or a file: ansible-playbook plainkube.cluster.apply_quotas -e quota_file=tenants.yml
# Unlike site.yml, it only connects to the API. With --check --diff it shows what it would change.
# See docs/tenants.md.
# Changes: the tenants' namespaces, quotas and policies in the API.
- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: included/require_work.yml

- name: Apply quotas
  hosts: "{{ lookup('plainkube.cluster._compute', 'cluster_groups') }}"
  strategy: linear
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Open the sealed state, if there is one
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: open_state, rolespec_validate: false, public: true}
    - name: Apply the tenants document
      ansible.builtin.import_role: {name: plainkube.cluster.quota, public: true}
