---
- name: Keep an encrypted copy of the newest local snapshot on the controller
  plainkube.cluster._step:
    do: backups.copy
    folder: "{{ etcd_backup_controller_folder }}"
    state_dir: "{{ plainkube_state_dir }}"
  when:
    - inventory_hostname == ansible_play_hosts[0]
    - not (ansible_check_mode or __etcd_backup_has_repository)
    - plainkube_sealed_state | bool and etcd_backup_controller_folder | length > 0
