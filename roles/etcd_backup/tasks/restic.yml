---
# In site.yml, preflight has detected the distribution, and the role host has installed the packages.
- name: Detect the distribution
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: "'os_family' not in ansible_facts"

- name: Install restic
  ansible.builtin.package:
    name: "{{ __etcd_backup_packages[ansible_facts['os_family']] }}"
    state: present
  when: __etcd_backup_packages[ansible_facts['os_family']] | difference(ansible_facts['installed_packages'] | default([])) | length > 0
