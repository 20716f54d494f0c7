---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Plan how the volumes are filled
  ansible.builtin.import_role: {name: plainkube.cluster.local_volumes, tasks_from: _plan_twin, rolespec_validate: false, public: true}
  vars: &source
    __local_volumes_foreign_hosts: "{{ twin_sftp_known_hosts }}"

- name: Check that nothing stands in the way, before volumes are filled
  plainkube.cluster._step:
    do: twin_activation
    <<: &activation
      confirm: "{{ twin_confirm }}"
      accept_incomplete: "{{ twin_accept_incomplete }}"
      deadline: "{{ twin_deadline }}"
      cluster_name: "{{ plainkube_cluster_name }}"
      accept_risks: "{{ plainkube_accept_risks }}"
      repository: "{{ plainkube_twin_repository }}"
      sftp_known_hosts: "{{ twin_sftp_known_hosts }}"
      directory: "{{ twin_directory }}"
      volumes: "{{ __local_volumes_plan }}"
    only_check: true
  # The refresh has installed restic there.
  delegate_to: &host "{{ __twin_host if plainkube_twin_of else inventory_hostname }}"
  run_once: true
  when: __local_volumes_plan.groups | default([]) | length > 0

- name: Fill the volumes from their backups
  ansible.builtin.include_role: {name: plainkube.cluster.local_volumes, tasks_from: _volumes, rolespec_validate: false}
  vars: *source
  loop: "{{ __local_volumes_plan.groups | default([]) }}"
  loop_control: {loop_var: __local_volumes_group, label: "{{ __local_volumes_group.to }}"}

- name: Start the held workloads, and wait until they are ready
  plainkube.cluster._step: {do: twin_activation, <<: *activation}
  delegate_to: *host
  run_once: true
  register: __twin_activated

- name: Show the state of the twin
  ansible.builtin.debug:
    msg: "{{ __twin_activated.report }}"
  run_once: true
