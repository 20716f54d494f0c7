---
# Downloads what the inventory's versions need into a folder, for a closed network, and pins its checksums beside the inventory:
#
#   ansible-playbook plainkube.cluster.fill_mirror -e plainkube_artifact_folder=FOLDER -e mirror_architectures=amd64,arm64
#
# It connects to no host. See docs/closed-network.md.
# Changes: nothing. It writes the folder and the file of checksums on the controller.
- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: included/require_work.yml

- name: Fill a mirror
  hosts: "{{ lookup('plainkube.cluster._compute', 'cluster_groups') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Fill a mirror
      ansible.builtin.import_tasks: included/tasks/mirror.yml
      vars:
        __cluster_fills_mirror: true
        __cluster_architectures: "{{ mirror_architectures | default(['amd64']) }}"
