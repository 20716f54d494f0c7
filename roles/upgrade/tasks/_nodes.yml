---
# For one batch of nodes.
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Stop if a host was lost on the way
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _none_lost, rolespec_validate: false, public: true}
  vars: {__cluster_queued: "{{ ansible_play_hosts_all }}"}

- name: Show the progress
  ansible.builtin.debug:
    msg: "Stage {{ (__upgrade_plan.stages.values() | selectattr('hosts', 'contains', inventory_hostname) | last).title }}: {{ __upgrade_progress }}"
  run_once: true

# Ansible takes hosts that fail out of ansible_play_batch.
- name: Note the nodes of this batch
  ansible.builtin.set_fact:
    __upgrade_batch: "{{ ansible_play_batch }}"

- name: Check that no later run has started
  plainkube.cluster._step: {do: run_lock.take}

- name: Check that the cluster can do without these nodes
  plainkube.cluster._step:
    do: interruption.before
    hosts: "{{ __upgrade_batch | intersect(__upgrade_plan.moving) }}"
    only: "{{ __upgrade_plan.interrupted }}"
    preflight: __preflight_facts
    accept_risks: "{{ plainkube_accept_risks }}"
    drain_seconds: "{{ plainkube_drain_seconds }}"
  run_once: true

- name: Upgrade the nodes
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _out_of_service, rolespec_validate: false, public: true}
  vars:
    __cluster_outage:
      role: upgrade
      work: _new_node
      reason: upgrade
      cordon: upgrade to {{ __upgrade_plan.target }}
      nodes: "{{ __upgrade_batch }}"
      drained: "{{ __upgrade_batch | intersect(__upgrade_plan.drained) }}"
      leader: "{{ __upgrade_batch[0] }}"
      silenced: ["{{ inventory_hostname }}"]
      hooks: "{{ __cluster_drain_tasks }}"
      stops: false

- name: Wait until everything is back
  ansible.builtin.import_role: {name: plainkube.cluster.verify, tasks_from: _back, rolespec_validate: false, public: true}
  vars: {__verify_returned: "{{ __upgrade_batch }}"}
