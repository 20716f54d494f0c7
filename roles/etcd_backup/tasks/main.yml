---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# The first backup needs the repository, and the repository needs the program. So the timers start last.
- name: Create the repository before the first backup
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/prepare.yml"
  when: __etcd_backup_has_repository

- name: Back up etcd regularly
  plainkube.cluster._component:
    name: [etcd-backup-files, etcd-backup]
