---
- name: Install the lock-out guard
  plainkube.cluster._component:
    name: rollback
