---
# Issues a short-lived kubeconfig for a person, or ends grants: see docs/access.md. Without variables, it lists the grants.
#   ansible-playbook plainkube.cluster.grant_access -e grant_access_person=NAME -e grant_access_role=ROLE -e grant_access_namespaces=NAMESPACE
#   ... -e grant_access_end=NAME
# It only connects to the API, not to the hosts.
# Changes: service accounts and role bindings in the API, and the confinement of the namespaces. Every run removes expired grants.
- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: included/require_work.yml

- name: Grant access
  hosts: "{{ lookup('plainkube.cluster._compute', 'cluster_groups') }}"
  strategy: linear
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Open the sealed state, if there is one
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: open_state, rolespec_validate: false, public: true}
    - name: Issue, end and list grants
      ansible.builtin.import_role: {name: plainkube.cluster.grant_access, public: true}
