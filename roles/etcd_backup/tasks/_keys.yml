---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Install restic and etcd-backup
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/_install.yml"
  when: __etcd_backup_keys_are_in_repository

- name: Fill the state directory from the backup
  plainkube.cluster._step:
    do: restored_keys.take
    backup: "{{ __etcd_backup_with_keys }}"
    in_repository: "{{ __etcd_backup_keys_are_in_repository }}"
    folder: "{{ etcd_backup_controller_folder }}"
    state_dir: "{{ plainkube_state_dir }}"
    cluster: "{{ plainkube_cluster_name }}"
  register: __etcd_backup_keys

- name: Show the next commands
  ansible.builtin.debug:
    msg: "{{ __etcd_backup_keys.lines }}"
