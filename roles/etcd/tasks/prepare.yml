---
- name: Inspect the host, unless preflight did it
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/look.yml"
  when: __etcd_is_not_inspected

# A member only reads its CA when it starts. Until then, it accepts no new connection, so no check before a restart could pass.
- name: Stop the member, whose CA has expired
  plainkube.cluster.units:
    items: [{name: etcd.service, state: stopped}]
  when: __etcd_has_expired_authority

# Every check before a restart needs valid certificates on all members. etcd reloads them by itself.
- name: Renew expired certificates
  plainkube.cluster._component:
    name: etcd-files
    only: certificates
  when: __etcd_may_have_expired

- name: Move the member to its new address
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/address.yml"
  when: __etcd_changes_address

- name: Check the version change and take a snapshot
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/move.yml"
  when: __etcd_changes_version

- name: Install the etcd binaries, certificates and unit
  plainkube.cluster._component:
    name: etcd-files
  when: not __etcd_found['etcd_has_data']

- name: Add new members to a running cluster
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/_grow.yml"
  when: __etcd_is_starting and etcd_members | length > 1

- name: Ask the other members, then start this one
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/first_start.yml"
  when: not __etcd_found['etcd_has_data'] and inventory_hostname not in __etcd_newcomers
