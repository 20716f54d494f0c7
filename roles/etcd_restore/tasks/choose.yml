---
- name: Check which snapshot is restored
  plainkube.cluster._step:
    do: etcd_restore_choice
    source: "{{ __etcd_restore_source }}"
    snapshot: "{{ __etcd_restore_snapshot }}"
    answers: "{{ '__etcd_backup_match' if __etcd_restore_source == 'repository' else '__etcd_restore_result' }}"
    members: "{{ __etcd_restore_names }}"
    cluster_ids: "{{ __etcd_restore_cluster_ids }}"
  register: __etcd_restore_choice
  run_once: true
  # A real run goes on to the step that fails without the snapshot, and rolls back.
  ignore_errors: "{{ not ansible_check_mode }}"

- name: Show which snapshot is restored
  ansible.builtin.debug:
    msg: "{{ __etcd_restore_choice.notes }}"
  run_once: true
  when: __etcd_restore_choice is not failed

- name: Pass its ID to the next jobs of an AWX workflow
  ansible.builtin.set_stats:
    data:
      etcd_restore_checked_id: "{{ __etcd_restore_choice.id }}"
    aggregate: false
  run_once: true
  when: ansible_check_mode
