---
- name: Stop with the new name of this role
  ansible.builtin.fail:
    msg: The role dns_cache was renamed. Use plainkube.cluster.node_dns instead, and change the prefix of its variables to node_dns_.
  tags: always
