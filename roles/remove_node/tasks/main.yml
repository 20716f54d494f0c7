---
# plugins/module_utils/_lifecycle/host_removal.py decides which stages are left.
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Check that this is the playbook remove_node
  ansible.builtin.assert:
    that: __remove_node_hosts | length > 0
    fail_msg: This role cannot run alone. Run plainkube.cluster.remove_node -e host=NAME.
    quiet: true
  run_once: true

- name: Read which cluster the host belongs to
  plainkube.cluster._step: {do: reset.inspect}
  register: __remove_node_facts
  when: __remove_node_leaves
  # The plan decides whether it may be lost, so the summary does not list it as a host that needs attention.
  vars: {__cluster_may_be_lost: true}
  ignore_unreachable: true
  any_errors_fatal: false

- name: Read the status of etcd
  plainkube.cluster.etcd_info:
  module_defaults: {plainkube.cluster.etcd_info: "{{ __cluster_etcd_connection }}"}
  delegate_to: "{{ cluster_facts.topology.etcd[0].name }}"
  run_once: true
  register: __remove_node_etcd
  # The plan names it with all other obstacles.
  failed_when: false

- name: Ask the edge hosts whether they serve clients
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _ask_edge, rolespec_validate: false, public: true}
  vars: {__cluster_asks_edge: "{{ cluster_facts['_leaving'].facts.topology.edge != cluster_facts.topology.edge }}"}

- name: Plan where the volumes go
  ansible.builtin.import_role: {name: plainkube.cluster.local_volumes, tasks_from: _plan_removal, rolespec_validate: false, public: true}
  when: __remove_node_etcd.quorum.reached | default(false)

- name: Plan the removal
  plainkube.cluster._step:
    do: removal_plan
    confirm: "{{ remove_node_confirm }}"
    lost: "{{ remove_node_lost }}"
    etcd: "{{ __remove_node_etcd }}"
    edges: "{{ __cluster_edge_answers.results | default([]) }}"
    volumes: "{{ __local_volumes_plan }}"
    preflight: __preflight_facts
    identity: __remove_node_facts
    cluster_name: "{{ plainkube_cluster_name }}"
    state_dir: "{{ plainkube_state_dir }}"
    discard: "{{ plainkube_drain_discard }}"
    accept_risks: "{{ plainkube_accept_risks }}"
  run_once: true
  register: __remove_node_plan

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ __remove_node_plan.lines }}"
  run_once: true

- name: Claim the host, so that earlier runs stop
  plainkube.cluster._step: {do: run_lock.take}
  when: not __remove_node_leaves
  register: __remove_node_claim

- name: Move the local volumes to other nodes
  ansible.builtin.include_role: &volumes {name: plainkube.cluster.local_volumes, tasks_from: _volumes, rolespec_validate: false}
  loop: "{{ __local_volumes_plan.groups | default([]) | rejectattr('work', 'eq', 'restore') if __remove_node_leads else [] }}"
  loop_control: &groups {loop_var: __local_volumes_group, label: "{{ __local_volumes_group.to }}"}

- name: Check that the cluster can do without this host
  plainkube.cluster._step:
    do: interruption.before
    hosts: "{{ __remove_node_hosts }}"
    for_good: true
    preflight: __preflight_facts
    accept_risks: "{{ plainkube_accept_risks }}"
    drain_seconds: "{{ plainkube_drain_seconds }}"
    discard: "{{ plainkube_drain_discard }}"
  run_once: true
  when: __remove_node_drains

# Preflight has only seen the hosts that remain.
- name: Find the optional components of the host
  plainkube.cluster._step: {do: find_components}
  when: __remove_node_drains and __remove_node_leaves
  register: __remove_node_search

# The playbook ends the silence when Prometheus has forgotten the host.
- name: Take the host out of the cluster
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _out_of_service, rolespec_validate: false, public: true}
  vars:
    __cluster_outage:
      role: remove_node
      work: _leave
      reason: removal
      cordon: removal
      nodes: "{{ __remove_node_hosts if __remove_node_drains else [] }}"
      drained: "{{ __remove_node_hosts }}"
      leader: "{{ cluster_facts.topology.control_plane[0].name }}"
      silenced: "{{ __remove_node_hosts if __remove_node_leads else [] }}"
      hooks: "{{ __remove_node_search.components | default({}) | plainkube.cluster._compute('drain_tasks') }}"
      stops: true
      for_good: true

# Only now, when no pod is left on the lost hosts, and they cannot come back.
- name: Restore the local volumes of lost hosts on other nodes
  ansible.builtin.include_role: *volumes
  loop: "{{ __local_volumes_plan.groups | default([]) | selectattr('work', 'eq', 'restore') if __remove_node_leads else [] }}"
  loop_control: *groups

- name: Delete the claims that are discarded
  plainkube.cluster._step: {do: volume_plans.discard, claims: "{{ __local_volumes_plan.discarded }}"}
  run_once: true
  when: __local_volumes_plan.discarded | default([]) | length > 0
