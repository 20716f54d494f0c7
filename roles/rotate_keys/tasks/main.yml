---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Remove the lost hosts from etcd and the API
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/_lost_hosts.yml"
  when: "'_leaving' in cluster_facts and 'first_control_plane' in cluster_kinds"

- name: Revoke the certificates of the lost hosts
  ansible.builtin.include_role: {name: plainkube.cluster.control_plane, tasks_from: _members, rolespec_validate: false}
  when: "'_leaving' in cluster_facts and cluster_is_control_plane"

- name: Read the keys that control-plane hosts still have
  plainkube.cluster._step: {do: key_facts.secrets}
  register: __rotate_keys_secrets
  no_log: true
  when: rotate_keys_lost | bool and cluster_is_control_plane

- name: Plan the rotation
  plainkube.cluster._step:
    do: rotation_plan
    only: "{{ rotate_keys_only }}"
    confirm: "{{ rotate_keys_confirm }}"
    stop_after: "{{ rotate_keys_stop_after }}"
    roll_back: "{{ rotate_keys_roll_back }}"
    lost: "{{ rotate_keys_lost }}"
    minimum_age_hours: "{{ rotate_keys_minimum_age_hours }}"
    preflight: __preflight_facts
    secrets: __rotate_keys_secrets
    cluster_name: "{{ plainkube_cluster_name }}"
    state_dir: "{{ plainkube_state_dir }}"
  run_once: true
  register: __rotate_keys_plan

- name: Check that the cluster is healthy before a rotation begins
  plainkube.cluster.health:
    checks: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'verify') }}"
  when: __rotate_keys_plan.begins

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ __rotate_keys_plan.lines }}"
  run_once: true
