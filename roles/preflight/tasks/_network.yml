---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Listen at the ports of a new host
  plainkube.cluster._step: {do: network_trial.listen, interface: "{{ __cluster_inspected['_interface'] }}"}
  register: __preflight_listening

- name: Send packets to the new hosts
  plainkube.cluster._step: {do: network_trial.send, interface: "{{ __cluster_inspected['_interface'] }}"}
  register: __preflight_sent

- name: Ask a new host what has arrived
  plainkube.cluster._step:
    do: network_trial.collect
    untried: "{{ __preflight_listening.untried + __preflight_sent.untried }}"
    habits: "{{ __cluster_inspected['_habits'] }}"
  register: __preflight_collected

- name: Check that the hosts reach each other
  plainkube.cluster._step: {do: network_trial.judge, collected: __preflight_collected}
  run_once: true
