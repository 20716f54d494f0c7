---
# Removes the cluster from its hosts, which are then ready for a new one: ansible-playbook plainkube.cluster.reset -e confirm=NAME
# Without the name of the cluster it only shows what it would remove. It needs neither the API nor etcd.
# See docs/hosts.md.
# Changes: the hosts. It deletes the cluster, including etcd's data.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Remove the cluster
  hosts: _plainkube_and_edge
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Reset the host
      ansible.builtin.import_role: {name: plainkube.cluster.reset, public: true}
