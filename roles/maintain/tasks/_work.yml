---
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
    checks: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'verify') + (['node-reports'] if 'nodes' in cluster_kinds else []) }}"
    deadline: "{{ maintain_reboot_seconds }}"
