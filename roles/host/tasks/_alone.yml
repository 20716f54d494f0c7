---
# For the roles of hosts outside the cluster, which also work if the role host has not run before them.
- name: Install packages of the distribution
  ansible.builtin.import_tasks: packages.yml

- name: Install what every host needs
  ansible.builtin.import_tasks: outside.yml
