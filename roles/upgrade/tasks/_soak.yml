---
- name: "Stage {{ __upgrade_plan.stages.soak.title ~ ', once it has run for ' ~ upgrade_soak_seconds ~ ' s' }}"
  plainkube.cluster._step:
    do: soak
    units: "{{ __upgrade_control_plane_units }}"
    checks: "{{ __upgrade_control_plane_checks }}"
    seconds: "{{ upgrade_soak_seconds }}"
  when: cluster_is_control_plane

- name: Verify the cluster
  ansible.builtin.include_role: {name: plainkube.cluster.verify, rolespec_validate: false}
  vars: {verify_maximum_age_hours: 0}
