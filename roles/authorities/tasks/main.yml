---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Check that no other cluster or node depends on the keys of a new cluster
  plainkube.cluster._step:
    do: record.check_founding
    facts: __preflight_facts
    left_out: "{{ __preflight_left_out.results | default([]) }}"
    api_port: "{{ plainkube_api_port }}"
  run_once: true
  when: __authorities_founding

- name: Replace the keys of a cluster that was reset
  plainkube.cluster._step:
    do: reset_keys
    state_dir: "{{ authorities_state_dir }}"
    keep: "{{ not __authorities_founding or 'rebuild' in plainkube_accept_risks }}"
    authorities: "{{ __authorities_and_signer }}"
    hosts: "{{ __authorities_hosts }}"
    facts: "{{ authorities_host_facts }}"
  run_once: true
  when:
    - (authorities_state_dir ~ '/pki/was-reset') | expanduser is ansible.builtin.exists
    # Only preflight knows whether a cluster runs.
    - cluster_preflight['_record'].founding is defined

- name: Recover shared secrets that the state directory has lost
  plainkube.cluster._step:
    do: lost_secrets
    state_dir: "{{ authorities_state_dir }}"
    cluster_name: "{{ authorities_cluster_name }}"
    hosts: "{{ __authorities_hosts }}"
    facts: "{{ authorities_host_facts }}"
  when: not __authorities_has_all_secrets

- name: Create the CAs, shared secrets and the admin kubeconfig on the controller
  plainkube.cluster.authorities:
    state_dir: "{{ authorities_state_dir }}"
    cluster_name: "{{ authorities_cluster_name }}"
    authorities: "{{ __authorities_wanted }}"
    signer: "{{ __authorities_wanted_signer }}"
    service_account_key: true
    encryption_key: true
    admin_kubeconfig:
      path: "{{ authorities_admin_kubeconfig }}"
      server: "{{ authorities_admin_server }}"
      servers: "{{ cluster_facts.topology.control_plane | plainkube.cluster._compute('https_urls', plainkube_api_port) }}"
      user: "{{ authorities_admin_user }}"
      organizations: "{{ authorities_admin_organizations }}"
      days: "{{ authorities_admin_days }}"
    hosts: "{{ __authorities_hosts }}"
    facts: "{{ authorities_host_facts }}"
  run_once: true

- name: Note in the state directory which hosts get its keys
  plainkube.cluster._step:
    do: record.note_founding
    text: "{{ cluster_preflight['_record'].text }}"
    state_dir: "{{ plainkube_state_dir }}"
  run_once: true
  when: __authorities_founding
