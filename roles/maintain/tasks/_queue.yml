---
# A scheduled run with nothing to do must not stop another run.
- name: Claim the host, so that earlier runs stop
  plainkube.cluster._step: {do: run_lock.take}
  when: __maintain_plan.hosts | length > 0

- name: Queue the hosts
  ansible.builtin.add_host:
    name: "{{ __maintain_host }}"
    groups: _plainkube_next
  loop: "{{ __maintain_plan.hosts }}"
  loop_control: {loop_var: __maintain_host}
  changed_when: false
