---
# Only if backups go to a repository.
- name: Install restic
  ansible.builtin.import_tasks: restic.yml

- name: Install etcd-backup
  plainkube.cluster._component:
    name: etcd-backup-files

- name: Find or create the repository
  ansible.builtin.import_tasks: repository.yml
