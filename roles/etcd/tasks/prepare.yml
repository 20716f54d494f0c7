---
- name: Inspect the host, unless preflight did it
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/look.yml"
  when: __etcd_is_not_inspected

# Every check before a restart needs valid certificates on all members. etcd reloads them by itself.
- name: Renew expired certificates
  plainkube.cluster.component:
    name: etcd-files
    only: certificates
  when: __etcd_may_have_expired

- name: Move the member to its new address
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/address.yml"
  when: __etcd_changes_address

- name: Check the version change and take a snapshot
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/move.yml"
  when: __etcd_changes_version

- name: Decide how a member without data starts
  when: not __etcd_found['etcd_has_data']
  block:
    - name: Install the etcd binaries, certificates and unit
      plainkube.cluster.component:
        name: etcd-files

    - name: Ask the other members, then start this one
      ansible.builtin.include_tasks: "{{ role_path }}/tasks/first_start.yml"
