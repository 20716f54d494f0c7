---
- name: Stop with the new name of this role
  ansible.builtin.fail:
    msg: The role audit was renamed. Use plainkube.cluster.workload_audit instead, and change the prefix of its variables to workload_audit_.
  tags: always
