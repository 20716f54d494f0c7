---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Stop if a host was lost on the way
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _none_lost, rolespec_validate: false, public: true}
  vars: {__cluster_queued: "{{ ansible_play_hosts_all }}"}

- name: Show the progress
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} (host {{ __maintain_plan.hosts.index(inventory_hostname) + 1 }} of {{ __maintain_plan.hosts | length }})"

- name: Ask the edge hosts whether they serve clients
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _ask_edge, rolespec_validate: false, public: true}
  vars: {__cluster_asks_edge: "{{ cluster_is_edge }}"}

- name: Check that the cluster can do without this host
  plainkube.cluster._step:
    do: interruption.before
    hosts: ["{{ inventory_hostname }}"]
    edges: "{{ __cluster_edge_answers.results | default([]) }}"
    preflight: __preflight_facts
    accept_risks: "{{ plainkube_accept_risks }}"
    drain_seconds: "{{ plainkube_drain_seconds }}"

- name: Check that no later run has started
  plainkube.cluster._step: {do: run_lock.take}

- name: Maintain the host in one drain
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _out_of_service, rolespec_validate: false, public: true}
  vars:
    __cluster_outage:
      role: maintain
      work: _work
      reason: maintenance
      nodes: "{{ [inventory_hostname] if 'nodes' in cluster_kinds else [] }}"
      drained: "{{ [inventory_hostname] | intersect(__maintain_plan.drained) }}"
      leader: "{{ inventory_hostname }}"
      silenced: ["{{ inventory_hostname }}"]
      hooks: "{{ __cluster_drain_tasks }}"
      stops: true

- name: Wait until everything is back
  ansible.builtin.import_role: {name: plainkube.cluster.verify, tasks_from: _back, rolespec_validate: false, public: true}
  vars: {__verify_returned: ["{{ inventory_hostname }}"]}
