---
# Creates the cluster, or applies changes of the inventory to it, and verifies it. The plays run in the order of their dependencies.
# On a healthy cluster, a second run changes nothing. After an interrupted run, the next one continues.
# Each phase has a tag. The components' records say what it does, and it skips hosts without a difference. See docs/configuration.md.
# Changes: whatever differs from the inventory, on the hosts and in the API. It restarts the services concerned.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars:
    cluster_shows_certificates: true
    __cluster_is_site: true
    # Unlike the tag always, this lets a playbook that imports site.yml select only its own tasks.
    __cluster_tags: &any_phase "{{ lookup('plainkube.cluster._phase', 'tags') }}"

- name: Run the preflight checks
  hosts: _plainkube_and_edge
  <<: &play {gather_facts: false, order: sorted, any_errors_fatal: true}
  tasks:
    - name: Check the hosts and the files
      tags: [*any_phase]
      block:
        - name: Check the files of the applications
          ansible.builtin.import_role: {name: plainkube.cluster.kube_applications, tasks_from: _check, rolespec_validate: false, public: true}
        - name: Check every host
          ansible.builtin.import_tasks: included/tasks/preflight.yml
        - name: Check the tenants
          ansible.builtin.import_role: {name: plainkube.cluster.quota, tasks_from: _check, rolespec_validate: false, public: true}
        - name: Check that no new safeguard cuts something in use
          ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _safeguards, rolespec_validate: false, public: true}
        - name: Try the network to new hosts
          ansible.builtin.include_role: {name: plainkube.cluster.preflight, tasks_from: _network, rolespec_validate: false}
          when: cluster_preflight['_new_hosts'] | length > 0 and preflight_try_network | bool and 'hosts' in cluster_kinds
          run_once: "{{ not cluster_preflight['_new_hosts'] }}"

- name: Create the CAs and shared secrets
  hosts: _plainkube_control_plane:_plainkube_etcd
  <<: *play
  tasks:
    - name: Create and store the keys
      tags: [*any_phase]
      block:
        - name: Create the CAs, shared secrets and the admin kubeconfig
          ansible.builtin.import_role: {name: plainkube.cluster.authorities, rolespec_validate: false, public: true}
        - name: Store the encrypted state on the etcd hosts
          ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: seal_state, rolespec_validate: false, public: true}

- name: Compare and prepare the hosts
  hosts: _plainkube_and_edge
  vars: {__cluster_phase: hosts, __cluster_skips_idle: true}
  <<: *play
  tasks:
    - name: Find the differences
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _find_work, rolespec_validate: false, public: true}
      tags: [*any_phase]
    - name: Leave out a host that is prepared
      ansible.builtin.meta: end_host
      when: lookup('plainkube.cluster._phase', 'is_idle')
      tags: hosts
    - name: Prepare the host
      ansible.builtin.import_role: &run {name: plainkube.cluster.cluster, tasks_from: _phase, rolespec_validate: false, public: true}
      tags: hosts

- name: Run etcd
  tags: etcd
  vars: {__cluster_phase: etcd, __cluster_skips_idle: true}
  <<: &phase
    hosts: "{{ lookup('plainkube.cluster._phase', 'hosts') }}"
    <<: *play
    tasks: [{name: Run the phase, ansible.builtin.import_role: *run}]

- name: Run the control plane
  tags: control_plane
  vars: {__cluster_phase: control_plane, __cluster_skips_idle: true}
  <<: *phase

- name: Run the nodes and the pod network
  tags: nodes
  vars: {__cluster_phase: nodes, __cluster_skips_idle: true}
  <<: *phase

- name: Label the nodes and run CoreDNS
  tags: cluster
  vars: {__cluster_phase: cluster, __cluster_skips_idle: true}
  <<: *phase

- name: Run the ingress, shared addresses and load balancers
  tags: traffic
  vars: {__cluster_phase: traffic, __cluster_skips_idle: true}
  <<: *phase

# Late, so that an unavailable backup repository does not prevent repairs of the cluster.
- name: Run storage, logs, backups and monitoring
  tags: services
  vars: {__cluster_phase: services, __cluster_skips_idle: true}
  <<: *phase

- name: Finish turning options off
  ansible.builtin.import_playbook: included/turned_off.yml
  tags: cleanup

- name: Verify the cluster
  hosts: _plainkube_hosts
  tags: verify
  <<: *play
  tasks:
    # The comparison has tried these checks already. That counts until the run changes anything.
    - name: Verify the host
      ansible.builtin.import_role: {name: plainkube.cluster.verify, tasks_from: _health, rolespec_validate: false, public: true}
      when: not lookup('plainkube.cluster._phase', 'is_healthy')
      run_once: "{{ lookup('plainkube.cluster._phase', 'all_healthy') }}"
    - name: Verify the cluster
      ansible.builtin.import_role: {name: plainkube.cluster.verify, tasks_from: _smoke_test, rolespec_validate: false, public: true}

- name: Record the cluster, and take the first backup
  hosts: _plainkube_and_edge
  <<: *play
  tasks:
    # The next run compares its inventory with this one's.
    - name: Write the cluster's record
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _write_record, rolespec_validate: false, public: true}
      tags: [*any_phase]
    - name: Limit the trust in replaced signers
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _former_signers, rolespec_validate: false, public: true}
      tags: [*any_phase]
    - name: Leave out a host without etcd
      ansible.builtin.meta: end_host
      when: not cluster_is_etcd
      tags: services
    - name: Back up etcd, unless there is a good and recent backup
      ansible.builtin.import_role: {name: plainkube.cluster.etcd_backup, tasks_from: _ensure, rolespec_validate: false, public: true}
      tags: services

# Last, so that a broken application or an unavailable chart does not prevent repairs of the cluster.
- name: Apply the tenants and the applications
  # A dry run reports drift whichever hosts --limit leaves.
  hosts: "{{ '_plainkube_and_edge' if ansible_check_mode else '_plainkube_first_control_plane:_plainkube_etcd' }}"
  <<: *play
  tasks:
    - name: Apply the tenants and the applications
      ansible.builtin.include_tasks: {file: included/tasks/applications.yml, apply: {tags: applications}}
      when: "'_plainkube_first_control_plane' in group_names"
      tags: applications
    - name: Fail if the cluster differs from its inventory
      plainkube.cluster._step: {do: drift}
      run_once: true
      when: ansible_check_mode and plainkube_fail_on_drift | default(false) | bool
      tags: [*any_phase]
    - name: Note that a regular run has succeeded
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _note_regular_run, rolespec_validate: false, public: true}
      vars: {__cluster_run_has_ended: true, __cluster_is_site: true}
