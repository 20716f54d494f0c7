---
- name: Install restic
  ansible.builtin.import_tasks: restic.yml

- name: Install etcd-backup and its configuration
  plainkube.cluster.files:
    items: "{{ __etcd_backup_files }}"
