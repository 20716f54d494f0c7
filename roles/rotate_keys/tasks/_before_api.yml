---
# API servers get a retired encryption key only for as long as Secrets in etcd have it.
- name: Count the Secrets
  ansible.builtin.import_tasks: _census.yml

- name: Note which retired keys they need
  plainkube.cluster._step:
    do: rotation_step.needed
    counts: "{{ __rotate_keys_census.counts }}"
    state_dir: "{{ plainkube_state_dir }}"
  run_once: true

- name: Store the encrypted state on the etcd hosts
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: seal_state, rolespec_validate: false, public: true}

- name: Give the API servers these keys
  ansible.builtin.include_role: {name: plainkube.cluster.control_plane, tasks_from: _encryption, rolespec_validate: false}
  when: cluster_is_control_plane
