---
- name: Claim the host, so that earlier runs stop
  plainkube.cluster._step: {do: run_lock.take}
  register: __drill_claim

- name: Inject the fault and roll it back
  module_defaults:
    plainkube.cluster._step:
      plan: "{{ __drill_planned.plan }}"
      claim: "{{ __drill_claim.claim }}"
  any_errors_fatal: true
  block:
    - name: Start the probes, and wait for the steady state
      plainkube.cluster._step: {do: drill_step.probe, accept_risks: "{{ plainkube_accept_risks }}"}
      when: inventory_hostname == __drill_planned.plan.observer

    - name: Start the timer, then inject the fault
      plainkube.cluster._step: {do: drill_step.inject}
      when: inventory_hostname in __drill_planned.plan.faults
      register: __drill_injected

    - name: Watch the probes
      plainkube.cluster._step:
        do: drill_step.watch
        injections: __drill_injected
        discard: "{{ plainkube_drain_discard }}"
      when: inventory_hostname == __drill_planned.plan.observer
      register: __drill_watched

    - name: Roll the fault back
      plainkube.cluster._step: {do: drill_step.undo}
      when: inventory_hostname in __drill_planned.plan.faults
      register: __drill_undone

    - name: Wait until every component of the host is healthy
      plainkube.cluster._step:
        do: drill_step.check
        checks: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'verify') }}"
        rollbacks: __drill_undone
        accept_risks: "{{ plainkube_accept_risks }}"
      register: __drill_checked

    - name: Wait for the steady state, and stop the probes
      plainkube.cluster._step: {do: drill_step.finish, rollbacks: __drill_undone}
      when: inventory_hostname == __drill_planned.plan.observer
      register: __drill_finished

- name: Write the reports
  plainkube.cluster._step:
    do: drill_report
    plan: "{{ __drill_planned.plan }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    directory: "{{ drill_report_dir }}"
    steps:
      injected: __drill_injected
      watched: __drill_watched
      undone: __drill_undone
      checked: __drill_checked
      finished: __drill_finished
  run_once: true
  register: __drill_result

- name: Show the verdict
  ansible.builtin.debug:
    msg: "{{ __drill_result.message }}"
  failed_when: not __drill_result.passed
  run_once: true
