---
# plugins/module_utils/_lifecycle/rotation.py decides which stages are left, and which may follow which.
- name: Claim the host, so that earlier runs stop
  plainkube.cluster._step: {do: run_lock.take}
  when: __rotate_keys_plan.stages | length > 0

- name: Create the new keys
  ansible.builtin.include_role: {name: plainkube.cluster.authorities, tasks_from: _rotate, rolespec_validate: false}
  vars: {__cluster_rotated_keys: "{{ __rotate_keys_plan.kinds }}"}
  when: __rotate_keys_plan.begins and not ansible_check_mode

- name: Run the stages
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/_stage.yml"
  loop: "{{ __rotate_keys_plan.stages }}"
  loop_control:
    loop_var: __rotate_keys_stage
    index_var: __rotate_keys_number

- name: Delete the keys that are no longer trusted
  plainkube.cluster._step:
    do: rotation_step.end
    number: "{{ __rotate_keys_entered.number }}"
    state_dir: "{{ plainkube_state_dir }}"
  run_once: true
  when: __rotate_keys_plan.ends

# Also without stages: a run may have been killed right before this.
- name: Store the encrypted state on the etcd hosts
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: seal_state, rolespec_validate: false, public: true}
  when: not ansible_check_mode

- name: Show the result
  ansible.builtin.debug:
    msg: "{{ __rotate_keys_plan.outcome }}"
  run_once: true
  when: __rotate_keys_plan.outcome | length > 0
