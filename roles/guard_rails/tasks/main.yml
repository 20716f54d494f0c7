---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Apply the guard rails
  plainkube.cluster.guard_rails:
    kubeconfig: "{{ guard_rails_kubeconfig }}"
    state: "{{ guard_rails_state }}"
    rules: "{{ guard_rails_rules }}"
    force: "{{ guard_rails_force }}"
  delegate_to: localhost
  run_once: true
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false
