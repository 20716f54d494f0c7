---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Start the held workloads, and wait until they are ready
  plainkube.cluster._step:
    do: twin_activation
    confirm: "{{ twin_confirm }}"
    accept_incomplete: "{{ twin_accept_incomplete }}"
    deadline: "{{ twin_deadline }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    accept_risks: "{{ plainkube_accept_risks }}"
    repository: "{{ plainkube_twin_repository }}"
    sftp_known_hosts: "{{ twin_sftp_known_hosts }}"
    directory: "{{ twin_directory }}"
  # The refresh has installed restic there.
  delegate_to: "{{ __twin_host if plainkube_twin_of else inventory_hostname }}"
  run_once: true
  register: __twin_activated

- name: Show the state of the twin
  ansible.builtin.debug:
    msg: "{{ __twin_activated.report }}"
  run_once: true
