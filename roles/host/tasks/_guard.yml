---
- name: Install the lock-out guard
  plainkube.cluster.component:
    name: rollback
