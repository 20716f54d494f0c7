---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Plan the move
  plainkube.cluster._step:
    do: volume_plans.move
    claims: "{{ local_volumes_claims }}"
    hosts: "{{ local_volumes_hosts }}"
    to: "{{ local_volumes_to }}"
  register: __local_volumes_plan

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ __local_volumes_plan.lines }}"

- name: Move the claims, those of one pod together
  ansible.builtin.include_tasks: _volumes.yml
  loop: "{{ __local_volumes_plan.groups }}"
  loop_control: {loop_var: __local_volumes_group, label: "{{ __local_volumes_group.to }}"}
