---
# Checks the health of every part of the cluster from every host, and runs a smoke test workload.
# If a host of etcd or of the control plane does not answer, it checks the others as status.yml does.
# See docs/troubleshooting.md.
# Changes: nothing that lasts. It starts test pods, and removes them again.
- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars: {__cluster_only_reads: true}

- name: Find out which hosts answer
  hosts: _plainkube_and_edge
  gather_facts: false
  order: sorted
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Leave out hosts that do not answer
      plainkube.cluster._step: {do: answering}
    # The other plays would wait for these hosts, and stop at the first check. This runs every check once, and fails.
    - name: Check what is left of etcd and the control plane
      ansible.builtin.include_role: {name: plainkube.cluster.status, rolespec_validate: false}
      when: __verify_silent | length > 0
      run_once: "{{ __verify_silent | length == 0 }}"
      vars:
        __verify_silent: "{{ cluster_facts.needed_hosts | intersect(ansible_play_hosts_all) | difference(ansible_play_hosts) }}"

# Before the smoke test, which only fails if a member has damaged data. site.yml leaves these out: they read the whole database.
- name: Compare the members of etcd
  hosts: _plainkube_etcd
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Compare the members of etcd
      ansible.builtin.import_role: {name: plainkube.cluster.verify, tasks_from: _etcd, rolespec_validate: false, public: true}

- name: Verify the cluster
  hosts: _plainkube_hosts
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Verify the cluster
      ansible.builtin.import_role: {name: plainkube.cluster.verify, public: true}
      vars:
        # An explicit check must not rely on an earlier one.
        verify_maximum_age_hours: 0
        cluster_etcd_watch_seconds: 5

- name: Verify the hosts outside the cluster
  hosts: _plainkube_and_edge:!_plainkube_hosts
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Verify the hosts outside the cluster
      ansible.builtin.import_role: {name: plainkube.cluster.edge, tasks_from: verify, public: true}

# site.yml has no such play: it repairs the hardening, and must also work while the backups or the log server do not.
- name: Verify the hardening, the backups and the log server
  hosts: _plainkube_and_edge
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Load the cluster's variables
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}
    - name: Verify the hardening
      ansible.builtin.import_role: {name: plainkube.cluster.host_hardening, tasks_from: _verify, rolespec_validate: false, public: true}
      when: plainkube_hardening | bool
    - name: Check the backups of etcd
      ansible.builtin.import_role: {name: plainkube.cluster.etcd_backup, tasks_from: _verify, rolespec_validate: false, public: true}
      when: cluster_is_etcd
    - name: Check the log server
      plainkube.cluster.health:
        checks: [log-server]
        deadline: 0
      when: plainkube_log_server | length > 0
    - name: Check the local volumes
      ansible.builtin.import_role: {name: plainkube.cluster.local_volumes, tasks_from: _verify, rolespec_validate: false, public: true}
      when: plainkube_storage | bool
