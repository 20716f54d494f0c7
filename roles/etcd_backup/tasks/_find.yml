---
# For the role etcd_restore: which snapshot fetch.yml would copy.
- name: Install restic and etcd-backup
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/_install.yml"
  when: not ansible_check_mode

# Without this configuration, the program is missing or looks in another place than the restore will.
- name: Compare the configuration of etcd-backup with the inventory
  plainkube.cluster.files:
    items: "{{ __etcd_backup_settings_files }}"
  diff: false
  register: __etcd_backup_settings
  when: ansible_check_mode

- name: Look for the snapshot
  ansible.builtin.command:
    argv:
      - "{{ __etcd_backup_program }}"
      - find
      - --snapshot={{ etcd_backup_fetch_snapshot }}
      - --cluster-id={{ etcd_backup_fetch_cluster_id }}
  register: __etcd_backup_match
  check_mode: false
  changed_when: false
  # The caller compares the answers of all hosts.
  failed_when: false
  when: __etcd_backup_settings is not changed
