---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Stop if a host was lost on the way
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _none_lost, rolespec_validate: false, public: true}
  vars: {__cluster_queued: "{{ ansible_play_hosts_all }}"}

- name: Show the progress
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} (host {{ __maintain_plan.hosts.index(inventory_hostname) + 1 }} of {{ __maintain_plan.hosts | length }})"

- name: Maintain the host in one drain
  block:
    - name: Check that no later run has started
      plainkube.cluster._step: {do: claim.take}

    - name: Silence the host's alerts
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _silence, rolespec_validate: false, public: true}
      vars: {__cluster_silence: maintenance}

    - name: Drain the node
      plainkube.cluster._step:
        do: drain
        nodes: "{{ [inventory_hostname] | intersect(__maintain_plan.drained) }}"
        state: drained

    - name: Install the updates
      plainkube.cluster._step: {do: updates, state: installed}
      register: __maintain_installed

    - name: Reboot the host
      when: maintain_reboot == 'always' or (maintain_reboot == 'due' and __maintain_installed.reboot | length > 0)
      block:
        - name: Check that the cluster can do without this host
          plainkube.cluster.health:
            checks: "{{ __maintain_gates }}"
            deadline: 120
          when: __maintain_gates | length > 0

        - name: Check that no later run has started
          plainkube.cluster._step: {do: claim.take}

        - name: Reboot, and wait for the host
          ansible.builtin.reboot:
            # The default, shutdown, fails where systemd-logind or D-Bus is not running.
            reboot_command: systemctl reboot
            reboot_timeout: "{{ maintain_reboot_seconds }}"

    # A Node stays Ready for a while after its host has gone.
    - name: Wait until every component of the host is healthy
      plainkube.cluster.health:
        checks: "{{ query('plainkube.cluster.components', 'verify') + (['node-reports'] if 'nodes' in cluster_kinds else []) }}"
        deadline: "{{ maintain_reboot_seconds }}"
  always:
    - name: Uncordon the node, unless somebody else has cordoned it
      plainkube.cluster._step:
        do: drain
        nodes: "{{ [inventory_hostname] if 'nodes' in cluster_kinds else [] }}"
        state: released

    - name: End the silence
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _silence, rolespec_validate: false, public: true}
      vars: {__cluster_silence: ""}
