---
# Removes one host from the cluster, or any number of lost ones. Put commas between their names:
#
#   ansible-playbook plainkube.cluster.remove_node -e host=HOST -e confirm=NAME
#
# With --check it only shows its plan. Afterwards, delete the host from the inventory. If it was interrupted, run it again: docs/hosts.md.
# Changes: the removed host, which it drains and resets, and the configuration of the others.

# From here on, the groups and facts of the cluster are those without the host.
- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars: &leaving
    __cluster_leaving: "{{ remove_node_host | default(host | default(''), true) }}"
    __cluster_keeps_versions: true

- name: Run the preflight checks
  ansible.builtin.import_playbook: included/preflight.yml
  vars: *leaving

- name: Take the host out of the cluster
  hosts: _plainkube_and_edge:_plainkube_leaving
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Drain the node, and remove it from etcd and the API
      ansible.builtin.import_role: {name: plainkube.cluster.remove_node, public: true}

- name: Reset the host
  hosts: _plainkube_leaving
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Reset the host, unless it is lost
      ansible.builtin.import_role: {name: plainkube.cluster.remove_node, tasks_from: _reset, rolespec_validate: false, public: true}
      when: "'reset' in __remove_node_plan.stages"

- name: Update the other hosts
  ansible.builtin.import_playbook: site.yml
  vars: *leaving

- name: Show the result
  hosts: _plainkube_first_control_plane
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: End the silence
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _silence, rolespec_validate: false, public: true}
      vars: {__cluster_silence: "", __cluster_silenced: "{{ cluster_facts['_leaving'].names }}"}
    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ __remove_node_plan.outcome }}"
