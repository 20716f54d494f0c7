---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Check that volumes have a repository
  ansible.builtin.assert:
    that: __local_volumes_has_backups
    fail_msg: Volumes are only backed up with plainkube_storage and plainkube_backup_repository. Set both, and run site.yml.
    quiet: true
  run_once: true

- name: List the claims
  plainkube.cluster._step: {do: volume_backups.find, claims: "{{ local_volumes_claims }}"}
  run_once: true
  register: __local_volumes_found

- name: Back up the node's volumes
  plainkube.cluster._step:
    do: volume_backups.take
    volumes: "{{ __local_volumes_found.nodes[inventory_hostname] }}"
    replaced: "{{ local_volumes_new_repository }}"
  when: inventory_hostname in __local_volumes_found.nodes
  register: __local_volumes_report

- name: Check that each claim is backed up
  plainkube.cluster._step: {do: volume_backups.taken, found: "{{ __local_volumes_found }}", reports: __local_volumes_report}
  run_once: true
  register: __local_volumes_taken

- name: Show the backups
  ansible.builtin.debug:
    msg: "{{ __local_volumes_taken.lines }}"
  run_once: true
