---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Look for updates
  plainkube.cluster._step: {do: updates, state: listed}
  register: __maintain_updates

- name: Read the status of etcd
  plainkube.cluster.etcd_info:
  module_defaults: {plainkube.cluster.etcd_info: "{{ __cluster_etcd_connection }}"}
  delegate_to: "{{ cluster_facts.topology.etcd[0].name }}"
  run_once: true
  register: __maintain_etcd
  # The plan names it with all other obstacles.
  failed_when: false

- name: Ask the edge hosts whether they serve clients
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _ask_edge, rolespec_validate: false, public: true}

- name: Plan the maintenance
  plainkube.cluster._step:
    do: maintenance_plan
    reboot: "{{ maintain_reboot }}"
    etcd: "{{ __maintain_etcd }}"
    edges: "{{ __cluster_edge_answers.results | default([]) }}"
    preflight: __preflight_facts
    updates: __maintain_updates
    discard: "{{ plainkube_drain_discard }}"
    accept_risks: "{{ plainkube_accept_risks }}"
  run_once: true
  register: __maintain_plan

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ __maintain_plan.lines }}"
  run_once: true
