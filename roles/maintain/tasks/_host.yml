---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Stop if a host was lost on the way
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _none_lost, rolespec_validate: false, public: true}
  vars: {__cluster_queued: "{{ ansible_play_hosts_all }}"}

- name: Show the progress
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} (host {{ __maintain_plan.hosts.index(inventory_hostname) + 1 }} of {{ __maintain_plan.hosts | length }})"

- name: Ask the edge hosts whether they serve clients
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _ask_edge, rolespec_validate: false, public: true}
  vars: {__cluster_asks_edge: "{{ cluster_is_edge }}"}

- name: Check that the cluster can do without this host
  plainkube.cluster._step:
    do: interruption.before
    hosts: ["{{ inventory_hostname }}"]
    edges: "{{ __cluster_edge_answers.results | default([]) }}"
    preflight: __preflight_facts
    accept_risks: "{{ plainkube_accept_risks }}"
    drain_seconds: "{{ plainkube_drain_seconds }}"

- name: Maintain the host in one drain
  block:
    - name: Check that no later run has started
      plainkube.cluster._step: {do: run_lock.take}

    - name: Silence the host's alerts
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _silence, rolespec_validate: false, public: true}
      vars: {__cluster_silence: maintenance}

    - name: Prepare the host's components for the drain
      ansible.builtin.include_role:
        name: "plainkube.cluster.{{ __maintain_hook.role }}"
        tasks_from: "{{ __maintain_hook.before }}"
        rolespec_validate: false
      vars: {__cluster_host_stops: true}
      loop: "{{ __cluster_drain_tasks }}"
      loop_control: {loop_var: __maintain_hook}

    - name: Drain the node
      plainkube.cluster._step:
        do: drain
        nodes: "{{ [inventory_hostname] | intersect(__maintain_plan.drained) }}"
        state: drained
        discard: "{{ plainkube_drain_discard }}"
        seconds: "{{ plainkube_drain_seconds }}"

    - name: Install the updates
      plainkube.cluster._step: {do: updates, state: installed}
      register: __maintain_installed

    - name: Reboot, or restart the outdated services
      when: __maintain_reboots or __maintain_installed.outdated | length > 0
      block:
        - name: Check that the other etcd members and API servers are healthy
          plainkube.cluster.health:
            checks: "{{ __maintain_gates }}"
            deadline: 120
          when: __maintain_gates | length > 0

        - name: Check that no later run has started
          plainkube.cluster._step: {do: run_lock.take}

        - name: Hand the shared addresses over to the other edge hosts
          plainkube.cluster._step: {do: services.hand_over}
          when: cluster_is_edge and cluster_facts.topology.edge | length > 1

        - name: Restart the services that still use replaced files
          plainkube.cluster._step: {do: services.restart}
          when: not __maintain_reboots

        - name: Reboot, and wait for the host
          ansible.builtin.reboot:
            # The default, shutdown, fails where systemd-logind or D-Bus is not running.
            reboot_command: systemctl reboot
            reboot_timeout: "{{ maintain_reboot_seconds }}"
          when: __maintain_reboots

    # After a failure, the addresses stay away until the next run.
    - name: Let the host hold shared addresses again
      plainkube.cluster._step: {do: services.take_back}
      when: cluster_is_edge

    # A Node stays Ready for a while after its host has gone.
    - name: Wait until every component of the host is healthy
      plainkube.cluster.health:
        checks: "{{ query('plainkube.cluster._record_entries', 'verify') + (['node-reports'] if 'nodes' in cluster_kinds else []) }}"
        deadline: "{{ maintain_reboot_seconds }}"
  always:
    - name: Uncordon the node, unless somebody else has cordoned it
      plainkube.cluster._step:
        do: drain
        nodes: "{{ [inventory_hostname] if 'nodes' in cluster_kinds else [] }}"
        state: uncordoned

    - name: End the silence
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _silence, rolespec_validate: false, public: true}
      vars: {__cluster_silence: ""}

- name: Wait until everything is back
  ansible.builtin.import_role: {name: plainkube.cluster.verify, tasks_from: _back, rolespec_validate: false, public: true}
  vars: {__verify_returned: ["{{ inventory_hostname }}"]}

- name: Return the host's components to service
  ansible.builtin.include_role:
    name: "plainkube.cluster.{{ __maintain_hook.role }}"
    tasks_from: "{{ __maintain_hook.after }}"
    rolespec_validate: false
  loop: "{{ __cluster_drain_tasks }}"
  loop_control: {loop_var: __maintain_hook}
