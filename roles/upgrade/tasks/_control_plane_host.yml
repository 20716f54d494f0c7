---
# All hosts of the play wait here for one of them, so that a failure ends the stage for all.
- name: Show the progress
  ansible.builtin.debug:
    msg: "Stage {{ __upgrade_stage.title }}: {{ __upgrade_host }} (host {{ __upgrade_number + 1 }} of {{ __upgrade_stage.hosts | length }})"
  run_once: true

- name: Run the control plane of this stage
  ansible.builtin.include_role: {name: plainkube.cluster.control_plane, rolespec_validate: false}
  vars: {__cluster_release: "{{ __upgrade_stage.release }}"}
  when: inventory_hostname == __upgrade_host

- name: Check that the control plane stays healthy
  plainkube.cluster._step:
    do: soak
    units: "{{ __upgrade_control_plane_units }}"
    checks: "{{ __upgrade_control_plane_checks }}"
    seconds: "{{ __upgrade_settle_seconds }}"
  when: inventory_hostname == __upgrade_host
