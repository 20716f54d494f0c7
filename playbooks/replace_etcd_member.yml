---
# Rebuilds one etcd member whose data is lost or damaged, while the others keep running:
#
#   ansible-playbook plainkube.cluster.replace_etcd_member -e confirm=NAME -e member=HOST
#
# On a new or reinstalled host, run site.yml first. It installs everything, and stops when it reaches this member.
# The old data is kept next to the new. If another member is down, nothing is stopped. If it was interrupted, run it again.
# See docs/restore.md.
# Changes: one etcd member, which gets its data from the others.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Compare the inventory with the cluster's record
  ansible.builtin.import_playbook: included/compare.yml

- name: Replace the member
  hosts: _plainkube_etcd
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Replace the member
      ansible.builtin.import_role: {name: plainkube.cluster.etcd, tasks_from: replace, public: true}
