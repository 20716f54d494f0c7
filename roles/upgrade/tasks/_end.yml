---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Verify the cluster
  ansible.builtin.include_role: {name: plainkube.cluster.verify, rolespec_validate: false}
  when: __upgrade_plan.nodes | length > 0 or 'back' in __upgrade_plan.stages

- name: Show the result
  ansible.builtin.debug:
    msg: "{{ __upgrade_plan.outcome }}"
  run_once: true
