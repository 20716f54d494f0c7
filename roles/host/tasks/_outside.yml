---
- name: Install packages of the distribution
  ansible.builtin.import_tasks: packages.yml

- name: Install what every host needs
  ansible.builtin.import_tasks: outside.yml
