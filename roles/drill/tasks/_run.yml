---
- name: Claim the host, so that earlier runs stop
  plainkube.cluster._claim: {step: take}
  register: __drill_claim

- name: Inject the fault and roll it back
  module_defaults:
    plainkube.cluster._drill_step:
      plan: "{{ __drill_planned.plan }}"
      claim: "{{ __drill_claim.claim }}"
  any_errors_fatal: true
  block:
    - name: Start the probes, and wait for the steady state
      plainkube.cluster._drill_step: {step: probe}
      when: inventory_hostname == __drill_planned.plan.observer

    - name: Start the timer, then inject the fault
      plainkube.cluster._drill_step: {step: inject}
      when: inventory_hostname in __drill_planned.plan.faults
      register: __drill_injected

    - name: Watch the probes
      plainkube.cluster._drill_step: {step: watch}
      when: inventory_hostname == __drill_planned.plan.observer
      register: __drill_watched

    - name: Roll the fault back
      plainkube.cluster._drill_step: {step: undo}
      when: inventory_hostname in __drill_planned.plan.faults
      register: __drill_undone

    - name: Wait until every component of the host is healthy
      plainkube.cluster._drill_step:
        step: check
        checks: "{{ query('plainkube.cluster.components', 'verify') }}"
      register: __drill_checked

    - name: Wait for the steady state, and stop the probes
      plainkube.cluster._drill_step: {step: finish}
      when: inventory_hostname == __drill_planned.plan.observer
      register: __drill_finished

- name: Write the reports
  plainkube.cluster._drill_report:
    plan: "{{ __drill_planned.plan }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    folder: "{{ drill_report_dir }}"
  run_once: true
  register: __drill_result

- name: Show the verdict
  ansible.builtin.debug:
    msg: "{{ __drill_result.message }}"
  failed_when: not __drill_result.passed
  run_once: true
