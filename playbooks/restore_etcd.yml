---
# Replaces the data of all etcd members with a snapshot. With --check it only shows what it would do.
#
#   ansible-playbook plainkube.cluster.restore_etcd -e confirm=NAME -e etcd_restore_snapshot=FILE     a file on the controller
#   ... -e etcd_restore_from=hosts -e etcd_restore_snapshot=FILE                                  a file on each etcd host
#   ... -e etcd_restore_from=repository [-e etcd_restore_snapshot=ID or TIME]                     the newest backup, or another one
#   ... -e etcd_restore_from_member=HOST                                                          the data of a member that survived
#   ... -e '{"etcd_restore_undo": true}'                                                         the data from before the latest restore
#   ... -e etcd_restore_from=kept -e etcd_restore_snapshot=TOKEN                                  the data that a restore replaced
#   ... -e etcd_restore_again=TOKEN                                                               what the latest restore has restored, once more
#
# Name hosts that are lost with -e etcd_restore_lost_nodes=HOST,HOST. On new hosts, run site.yml with the old keys first.
# If it was interrupted, run it again.
# See docs/restore.md.
# Changes: all data in etcd, so changes since the snapshot are lost. The API is down meanwhile.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars: {__cluster_lost: "{{ etcd_restore_lost_nodes | default([]) }}"}

- name: Compare the inventory with the cluster's record
  ansible.builtin.import_playbook: included/compare.yml

- name: Restore etcd
  hosts: _plainkube_etcd:_plainkube_control_plane
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Restore etcd
      ansible.builtin.import_role: {name: plainkube.cluster.etcd_restore, public: true}
      vars:
        etcd_restore_data_dir: "{{ etcd_data_dir | default('/var/lib/etcd') }}"
        etcd_restore_quota_bytes: "{{ etcd_quota_bytes | default(8589934592) }}"

- name: Restart what caches API objects
  hosts: _plainkube_nodes
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Load the cluster's variables
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}
    - name: Restart the components that cache API objects
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: restarted
      loop: "{{ __cluster_node_units + cluster_facts.network_units }}"
    - name: Name the claims that have no data
      ansible.builtin.import_role: {name: plainkube.cluster.local_volumes, tasks_from: _without_data, rolespec_validate: false, public: true}
      when: plainkube_storage | bool and not ansible_check_mode

- name: Verify the cluster
  hosts: _plainkube_hosts
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Verify the cluster
      ansible.builtin.import_role: {name: plainkube.cluster.verify, public: true}
      vars:
        # The record of the last smoke test is part of the restored data, and outdated.
        verify_maximum_age_hours: 0
        # If CoreDNS could not reach the API for minutes, it retries only once a minute.
        verify_ways_deadline: 120

- name: Name the lost hosts that are left to remove
  hosts: _plainkube_first_control_plane
  gather_facts: false
  tasks:
    - name: Name the lost hosts that are left to remove
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _name_lost, rolespec_validate: false, public: true}
