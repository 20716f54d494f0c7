---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Plan the shutdown
  plainkube.cluster._step:
    do: shutdown.plan
    cluster_name: "{{ plainkube_cluster_name }}"
    confirm: "{{ shut_down_confirm }}"
    backs_up: "{{ shut_down_backup }}"
  run_once: true
  register: __shut_down_plan

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ __shut_down_plan.lines }}"
  run_once: true

- name: Carry out the plan
  ansible.builtin.include_tasks: _work.yml
  when: not ansible_check_mode
