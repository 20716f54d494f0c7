---
# Pins the checksums that the catalogue lacks beside the inventory, so that you can review them before a run:
#
#   ansible-playbook plainkube.cluster.pin_checksums -e plainkube_kubernetes_version=VERSION -e mirror_architectures=amd64,arm64
#
# It connects to no host. See docs/upgrade.md.
# Changes: nothing. It writes the file of checksums on the controller.
- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: included/require_work.yml

- name: Pin checksums
  hosts: "{{ lookup('plainkube.cluster._compute', 'cluster_groups') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Pin checksums
      ansible.builtin.import_tasks: included/tasks/mirror.yml
      vars:
        __cluster_fills_mirror: false
        __cluster_architectures: "{{ mirror_architectures | default(['amd64']) }}"
