---
- name: Check the backups of etcd
  plainkube.cluster.health:
    checks: [etcd-backup]
    deadline: 0
