---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Inspect the host
  plainkube.cluster._preflight_info:
    host: "{{ lookup('plainkube.cluster._compute', 'rendered', '__preflight_host') }}"
    packages: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'packages') }}"
    artifacts: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'artifacts', 'archives') }}"
    set_facts: false
  register: __preflight_facts
  # Ansible skips a host that does not answer for the rest of the run. The next task ends the run if the cluster needs the host.
  any_errors_fatal: false

# They have the cluster's record, and know whether an upgrade is paused.
- name: Read the versions of the etcd and control-plane hosts that --limit leaves out
  plainkube.cluster._step:
    do: versions.read
    host: "{{ __preflight_other }}"
    kinds: "{{ cluster_facts.topology.kinds[__preflight_other] }}"
  delegate_to: "{{ __preflight_other }}"
  loop: "{{ cluster_facts.needed_hosts | reject('in', ansible_play_hosts_all) | list if ansible_limit is defined else [] }}"
  loop_control: {loop_var: __preflight_other}
  run_once: true
  register: __preflight_left_out

- name: Check the host's requirements
  plainkube.cluster._preflight:
    facts: __preflight_facts
    needed: "{{ cluster_facts.needed_hosts }}"
    hosts: "{{ cluster_facts.topology.kinds | list }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    state_dir: "{{ plainkube_state_dir }}"
    kubernetes_version: "{{ __preflight_kubernetes_version }}"
    component_versions: "{{ plainkube_versions }}"
    checksums: "{{ __cluster_checksums }}"
    controller_packages: "{{ __preflight_controller_packages }}"
    _keep_versions: "{{ __cluster_keeps_versions | default(false) }}"
    _compare: true
    _left_out: "{{ __preflight_left_out.results | default([]) }}"
  # The contract only knows what the inventory says. Without a version there, the cluster keeps its own: see cluster_versions.
  register: cluster_preflight # noqa: var-naming[no-role-prefix]
  run_once: true

- name: Keep the hosts that the inventory lacks as peers
  ansible.builtin.set_fact:
    cluster_facts: "{{ cluster_preflight['_record'].facts }}" # noqa: var-naming[no-role-prefix]
  run_once: true
  when: cluster_preflight['_record'].facts | length > 0

- name: Keep a copy of the settings that a missing variable removes
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _keep_settings, rolespec_validate: false, public: true}
  vars: {__cluster_record: "{{ cluster_preflight['_record'] }}"}

# Detects a mirror without one of them before anything is changed.
- name: Check that every artifact is available
  plainkube.cluster.artifacts:
    items: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'artifacts') }}"
    state: available
  when: __preflight_artifacts_missing | length > 0
  run_once: "{{ cluster_hosts_are_complete and __preflight_artifacts_missing | length == 0 }}"
