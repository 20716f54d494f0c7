---
- name: Stop with the new name of this role
  ansible.builtin.fail:
    msg: The role tenancy was renamed. Use plainkube.cluster.quota instead, and change the prefix of its variables to quota_.
  tags: always
