---
- name: Read the state of the volumes
  ansible.builtin.import_tasks: _report.yml

- name: Tell the age of each claim's last good backup
  plainkube.cluster._step:
    do: volume_backups.ages
    found: "{{ __local_volumes_found }}"
    reports: __local_volumes_report
    hours: "{{ local_volumes_alert_hours }}"
  run_once: true
  when: __local_volumes_has_backups
  register: __local_volumes_ages

- name: Check that each claim has a recent backup
  plainkube.cluster._step:
    do: volume_backups.verify
    found: "{{ __local_volumes_found }}"
    claims: "{{ __local_volumes_ages.claims | default([]) }}"
  run_once: true
