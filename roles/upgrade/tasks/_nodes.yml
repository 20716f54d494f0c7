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
  block:
    - name: Silence the host's alerts
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _silence, rolespec_validate: false, public: true}
      vars: {__cluster_silence: upgrade}

    - name: Prepare the host's components for the drain
      ansible.builtin.include_role:
        name: "plainkube.cluster.{{ __upgrade_hook.role }}"
        tasks_from: "{{ __upgrade_hook.before }}"
        rolespec_validate: false
      vars: {__cluster_host_stops: false}
      loop: "{{ __cluster_drain_tasks }}"
      loop_control: {loop_var: __upgrade_hook}

    - name: Drain the nodes
      plainkube.cluster._step:
        do: drain
        nodes: "{{ __upgrade_batch | intersect(__upgrade_plan.drained) }}"
        state: drained
        reason: upgrade to {{ __upgrade_plan.target }}
        discard: "{{ plainkube_drain_discard }}"
        seconds: "{{ plainkube_drain_seconds }}"
      # After a failed task with run_once, Ansible would only run the section always for the first host.
      when: inventory_hostname == __upgrade_batch[0]

    - name: Run the new node, or go back
      block:
        - name: Run the new kubelet and kube-proxy
          ansible.builtin.include_tasks: _node.yml
          vars: {__cluster_release: {node: "{{ __upgrade_plan.target }}"}}
      rescue:
        # If that fails on one node, the others of its batch still go back.
        - name: Take the kubelet and kube-proxy back
          ansible.builtin.include_tasks: {file: _node.yml, apply: {any_errors_fatal: false}}
          vars: {__cluster_release: {node: "{{ __preflight_facts.facts.kubernetes_version }}"}}

        - name: Report the failure
          ansible.builtin.fail:
            msg: >-
              The upgrade of this batch has failed, with the error above. {{ inventory_hostname }} runs {{ __preflight_facts.facts.kubernetes_version }} as
              before, and is healthy. The control plane stays on {{ __upgrade_plan.target }}, which supports that. Fix the cause, then run this again.
  always:
    - name: Uncordon the nodes, unless somebody else has cordoned them
      plainkube.cluster._step:
        do: drain
        nodes: "{{ __upgrade_batch }}"
        state: uncordoned
      run_once: true

    - name: Return the host's components to service
      ansible.builtin.include_role:
        name: "plainkube.cluster.{{ __upgrade_hook.role }}"
        tasks_from: "{{ __upgrade_hook.after }}"
        rolespec_validate: false
      loop: "{{ __cluster_drain_tasks }}"
      loop_control: {loop_var: __upgrade_hook}

    - name: End the silence
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _silence, rolespec_validate: false, public: true}
      vars: {__cluster_silence: ""}

- name: Wait until everything is back
  ansible.builtin.import_role: {name: plainkube.cluster.verify, tasks_from: _back, rolespec_validate: false, public: true}
  vars: {__verify_returned: "{{ __upgrade_batch }}"}
