---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Stop if a host was lost on the way
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _none_lost, rolespec_validate: false, public: true}
  vars: {__cluster_queued: "{{ __upgrade_plan.nodes | intersect(ansible_play_hosts_all) }}"}

- name: Verify the cluster
  ansible.builtin.include_role: {name: plainkube.cluster.verify, rolespec_validate: false}
  when: __upgrade_plan.nodes | length > 0 or 'back' in __upgrade_plan.stages

- name: Note that no upgrade is under way
  plainkube.cluster._step: {do: versions.note, target: ""}
  when: cluster_is_control_plane and __upgrade_plan.ends

- name: Show the result
  ansible.builtin.debug:
    msg: "{{ __upgrade_plan.outcome }}"
  run_once: true
