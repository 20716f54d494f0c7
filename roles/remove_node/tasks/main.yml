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
  plainkube.cluster._reset_info:
    ask_etcd: false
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

- name: Plan the removal
  plainkube.cluster._step:
    do: removal_plan
    confirm: "{{ remove_node_confirm }}"
    lost: "{{ remove_node_lost }}"
    etcd: "{{ __remove_node_etcd }}"
    edges: "{{ __cluster_edge_answers.results | default([]) }}"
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

- name: Take the host out of the cluster
  block:
    - name: Move the pods to other nodes
      when: "'drain' in __remove_node_plan.stages"
      block:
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

        # Preflight has only seen the hosts that remain.
        - name: Find the optional components of the host
          plainkube.cluster._step: {do: find_components}
          when: __remove_node_leaves
          register: __remove_node_search

        - name: Prepare the host's components for the drain
          ansible.builtin.include_role:
            name: "plainkube.cluster.{{ __remove_node_hook.role }}"
            tasks_from: "{{ __remove_node_hook.before }}"
            rolespec_validate: false
          vars: {__cluster_host_stops: true}
          loop: "{{ __remove_node_search.components | default({}) | plainkube.cluster._compute('drain_tasks') }}"
          loop_control: {loop_var: __remove_node_hook}

        - name: Drain the node
          plainkube.cluster._step:
            do: drain
            nodes: "{{ __remove_node_hosts }}"
            state: drained
            reason: removal
            discard: "{{ plainkube_drain_discard }}"
            seconds: "{{ plainkube_drain_seconds }}"
          run_once: true

        - name: Wait until every workload has its ready pods again
          plainkube.cluster._step:
            do: interruption.after
            accept_risks: "{{ plainkube_accept_risks }}"
            drain_seconds: "{{ plainkube_drain_seconds }}"
          run_once: true

    - name: Silence the host's alerts until Prometheus has forgotten it
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _silence, rolespec_validate: false, public: true}
      vars: {__cluster_silence: removal, __cluster_silenced: "{{ __remove_node_hosts }}"}
      when: "'first_control_plane' in cluster_kinds"

    - name: Hand the shared addresses over to the other edge hosts
      plainkube.cluster._step: {do: services.hand_over}
      when: "'addresses' in __remove_node_plan.stages and __remove_node_leaves"

    - name: Revoke the certificates of the lost host
      ansible.builtin.include_role: {name: plainkube.cluster.control_plane, tasks_from: _members, rolespec_validate: false}
      when: "'revoke' in __remove_node_plan.stages and cluster_is_control_plane"

    - name: Remove the member from etcd's member list
      plainkube.cluster.etcd_member:
        peer_urls: "{{ __remove_node_peer_urls }}"
        state: absent
        claim: "{{ __remove_node_claim.claim }}"
      module_defaults: {plainkube.cluster.etcd_member: "{{ __cluster_etcd_connection }}"}
      loop: "{{ __remove_node_plan.members }}"
      loop_control: {loop_var: __remove_node_peer_urls}
      when: "'member' in __remove_node_plan.stages and inventory_hostname == cluster_facts.topology.etcd[0].name"

    - name: Stop the kubelet
      plainkube.cluster.units:
        items:
          - {name: kubelet.service, state: stopped}
      when: "'kubelet' in __remove_node_plan.stages and __remove_node_leaves"

    - name: Delete the Node object
      plainkube.cluster._step:
        do: delete_nodes
        names: "{{ __remove_node_hosts }}"
        lost: "{{ 'drain' not in __remove_node_plan.stages }}"
      run_once: true
      when: "'node' in __remove_node_plan.stages"
  always:
    - name: Uncordon the node if it is still there
      plainkube.cluster._step:
        do: drain
        nodes: "{{ __remove_node_hosts }}"
        state: uncordoned
      run_once: true
      when: "'drain' in __remove_node_plan.stages"
