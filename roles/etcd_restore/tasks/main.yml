---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Decrypt the snapshot if it is in a backup file
  plainkube.cluster._step:
    do: restored_keys.unpack
    snapshot: "{{ etcd_restore_snapshot }}"
    state_dir: "{{ plainkube_state_dir }}"
  register: __etcd_restore_unpacked
  run_once: true
  when: etcd_restore_from == 'controller' and etcd_restore_snapshot is ansible.builtin.search('[.]zip$')

# plugins/module_utils/_etcd_restore/state_machine.py defines the order of the steps, and the rollback after a failure.
- name: Restore etcd, step by step
  module_defaults:
    plainkube.cluster.etcd_restore_info: "{{ __etcd_restore_connection }}"
    plainkube.cluster.etcd_restore: "{{ __etcd_restore_connection | combine(__etcd_restore_member_data) }}"
  block:
    - name: Inspect every host and take the first step
      ansible.builtin.include_tasks: "{{ role_path }}/tasks/look.yml"
  always:
    - name: Remove the snapshot from the hosts
      ansible.builtin.file:
        path: "{{ __etcd_restore_private }}"
        state: absent
      register: __etcd_restore_removal
      # If a host does not answer, the copy on the controller must still be removed.
      ignore_unreachable: true
      any_errors_fatal: false
      when:
        - cluster_is_etcd
        # Another run that has taken over may be using it.
        - not (__etcd_restore_next.taken_over | default(false))
        # One that was refused at once has none.
        - __etcd_restore_next.token | default('') | length > 0

    - name: Name the hosts that may still have the snapshot
      ansible.builtin.debug:
        msg: >-
          {{ inventory_hostname }} does not answer, and may still have copies of the snapshot, which contains all secrets of the cluster.
          Run this again when it answers, to remove them.
      when: __etcd_restore_removal is unreachable

    # Also those of runs that were killed, unless a run that has taken over is using its own.
    - name: Find snapshots on the controller
      ansible.builtin.find:
        paths: "{{ etcd_restore_controller_folder | expanduser }}"
        patterns: "{{ [__etcd_restore_next.token] if __etcd_restore_next.taken_over | default(false) else ['restore-*', 'undo-*'] }}"
        file_type: directory
      delegate_to: localhost
      run_once: true
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        ansible_become: false
      register: __etcd_restore_fetches
      when:
        - __etcd_restore_next.token | default('') | length > 0
        - etcd_restore_controller_folder | expanduser is directory

    - name: Remove the snapshots from the controller
      ansible.builtin.file:
        path: "{{ __etcd_restore_fetch.path }}"
        state: absent
      loop: "{{ __etcd_restore_fetches.files | default([]) }}"
      loop_control:
        loop_var: __etcd_restore_fetch
        label: "{{ __etcd_restore_fetch.path }}"
      delegate_to: localhost
      run_once: true
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        ansible_become: false

- name: Note the lost hosts in etcd, so that their members stop if they return
  plainkube.cluster._step:
    do: lost_hosts.declare
    addresses: "{{ __etcd_restore_lost_addresses }}"
  when: cluster_is_etcd

- name: Revoke the certificates of the lost hosts
  ansible.builtin.include_role: {name: plainkube.cluster.control_plane, tasks_from: _members, rolespec_validate: false}
  vars: {__control_plane_lost: "{{ __etcd_restore_lost }}"}
  when: cluster_is_control_plane and etcd_restore_lost_nodes | length > 0

- name: Give the API servers the keys of the restored Secrets
  ansible.builtin.include_role: {name: plainkube.cluster.rotate_keys, tasks_from: _before_api, rolespec_validate: false}
  when: &has_rotated not ansible_check_mode and lookup('plainkube.cluster._compute', 'keys', 'number') > 0

# The restore has already told them to start.
- name: Start the API servers and wait until they are ready
  plainkube.cluster.units:
    items:
      - {name: kube-apiserver.service, ready: [kube-apiserver]}
    deadline: "{{ etcd_restore_deadline }}"
  when: cluster_is_control_plane

- name: End the grants in the restored data
  plainkube.cluster._step: {do: grants.end_all}
  run_once: true
  register: __etcd_restore_grants
  # A webhook whose pods do not run yet may refuse it. A later task tries again.
  ignore_errors: true

# The snapshot may be older than a component, and no pod with a NetworkPolicy starts without kube-router's admission policy.
- name: Give the cluster's own services their present permissions
  when: not ansible_check_mode and 'first_control_plane' in cluster_kinds
  block:
    - name: Apply the permissions of the cluster's own services
      ansible.builtin.include_role: &rights {name: plainkube.cluster.control_plane, tasks_from: _rights, rolespec_validate: false}
  rescue:
    - name: Note that the permissions need a second try after the pods have started
      ansible.builtin.set_fact: {__etcd_restore_lacks_rights: true}

- name: Start controllers and schedulers and wait until they are ready
  plainkube.cluster.units:
    items:
      - {name: kube-controller-manager.service, ready: [kube-controller-manager]}
      - {name: kube-scheduler.service, ready: [kube-scheduler]}
    deadline: "{{ etcd_restore_deadline }}"
  when: cluster_is_control_plane

- name: Let the ingress hosts start their restored pods, one at a time
  plainkube.cluster._step:
    do: restored_ingress.resume
    node: "{{ __etcd_restore_node.name }}"
    address: "{{ __etcd_restore_node.address }}"
    requests: "{{ cluster_facts.ingress_instances | plainkube.cluster._compute('ingress_requests', __etcd_restore_node, plainkube_ingress) }}"
    state_dir: "{{ plainkube_state_dir }}"
  loop: "{{ __etcd_restore_ingress_hosts }}"
  loop_control: {loop_var: __etcd_restore_node, label: "{{ __etcd_restore_node.name }}"}
  delegate_to: "{{ __etcd_restore_node.name }}"
  run_once: true

- name: Delete the Node objects of lost hosts
  plainkube.cluster._step:
    do: delete_nodes
    names: "{{ etcd_restore_lost_nodes }}"
    lost: true
  run_once: true
  when: etcd_restore_lost_nodes | length > 0

- name: Delete the Node objects of hosts that were removed after the backup
  plainkube.cluster._step:
    do: delete_nodes.former
    known: "{{ cluster_facts.topology.nodes | map(attribute='name') | list }}"
  run_once: true

- name: Bring the restored data to the present keys
  ansible.builtin.include_role: {name: plainkube.cluster.rotate_keys, tasks_from: _after_restore, rolespec_validate: false}
  when: *has_rotated

- name: End the grants that are left in the restored data
  plainkube.cluster._step: {do: grants.end_all}
  run_once: true
  when: __etcd_restore_grants is failed

# Last, so that its failure leaves no grant working.
- name: Give the services the permissions that were refused before
  ansible.builtin.include_role: *rights
  when: __etcd_restore_lacks_rights is defined
