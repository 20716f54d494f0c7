---
# After preflight, in playbooks that can turn a safeguard on.
- name: Check what safeguards would cut
  hosts: _plainkube_and_edge
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Check that no new safeguard cuts something in use
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _safeguards, rolespec_validate: false, public: true}
