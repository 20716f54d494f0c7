---
# Installs a systemd timer on the controller that runs site.yml each week: ansible-playbook plainkube.cluster.schedule_regular_run
# The timer uses the inventory and the password files of this command. -e regular_run_timer=false removes it.
# See docs/status.md.
# Changes: two units on the controller. It runs site.yml once, as the timer will.
- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Schedule the regular run
  hosts: _plainkube_etcd
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Schedule the regular run
      ansible.builtin.import_role: {name: plainkube.cluster.regular_run, public: true}
