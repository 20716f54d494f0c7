---
# Copies a snapshot from the repository to this host. It needs neither etcd nor a cluster, only the repository's address and password.
- name: Install restic and etcd-backup
  ansible.builtin.import_tasks: _install.yml

- name: Fetch the snapshot and its manifest
  ansible.builtin.command:
    argv:
      - "{{ __etcd_backup_program }}"
      - fetch
      - --snapshot={{ etcd_backup_fetch_snapshot }}
      - --cluster-id={{ etcd_backup_fetch_cluster_id }}
      - --to={{ etcd_backup_fetch_path }}
  register: __etcd_backup_fetched
  changed_when: not __etcd_backup_fetched.stdout is search('^unchanged:', multiline=true)

- name: Show where the snapshot is
  ansible.builtin.debug:
    msg: "{{ __etcd_backup_fetched.stdout_lines | default(['nothing is fetched in check mode'], true) }}"
