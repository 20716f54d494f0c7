---
# One host includes this. With run_once here, an unreachable etcd host would end the play without a failure.
- name: Back up etcd on the first host that can
  ansible.builtin.command:
    argv: ["{{ __kube_applications_backup_program }}", backup, --now]
  delegate_to: "{{ __kube_applications_host }}"
  loop: "{{ cluster_facts.topology.etcd | map(attribute='name') }}"
  loop_control:
    loop_var: __kube_applications_host
    break_when: __kube_applications_backup.rc | default(1) == 0
  register: __kube_applications_backup
  changed_when: __kube_applications_backup.rc | default(1) == 0
  failed_when: false
  ignore_unreachable: true
  vars: {__cluster_may_be_lost: true}

- name: Check that etcd was backed up
  ansible.builtin.assert:
    that: __kube_applications_backup.results | select('changed') | list | length > 0
    fail_msg: >-
      Nothing was deleted, because {{ __kube_applications_applied.needs_backup }} needs a backup of etcd first, which has failed.
      {% for one in __kube_applications_backup.results %}{{ one[one.ansible_loop_var] }}: {{
      (one.stderr | default('') or one.msg).rstrip('.') }}. {% endfor %}Correct that, and run this again: docs/backups.md.
    quiet: true

- name: Delete what has left the applications
  plainkube.cluster._step:
    do: applications
    applications: "{{ plainkube_applications }}"
    kubernetes_version: "{{ cluster_versions.kubernetes }}"
    kubeconfig: "{{ cluster_admin_kubeconfig }}"
    has_backup: true
