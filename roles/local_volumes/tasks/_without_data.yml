---
- name: Read the state of the volumes
  ansible.builtin.import_tasks: _report.yml

- name: Name the claims that have no data
  plainkube.cluster._step:
    do: volume_backups.without_data
    found: "{{ __local_volumes_found }}"
    reports: __local_volumes_report
    cluster_name: "{{ plainkube_cluster_name }}"
    has_backups: "{{ __local_volumes_has_backups }}"
  run_once: true
