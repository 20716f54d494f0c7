---
- name: Run etcd, followers first
  plainkube.cluster._component:
    name: [etcd-files, etcd]
    take_turns: "etcd of {{ plainkube_cluster_name }}"
    defer: [etcd-leads]
  register: __etcd_member

- name: Run the etcd leader
  plainkube.cluster._component:
    name: [etcd-files, etcd]
    take_turns: "etcd of {{ plainkube_cluster_name }}"
  when: __etcd_member.deferred

- name: Watch the member's peers, and reserve its disk space
  plainkube.cluster._component:
    name: [etcd-watch, etcd-reserve]
