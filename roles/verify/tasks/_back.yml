---
# After a procedure has interrupted hosts. __verify_returned: those of them that are nodes again.
- name: Wait until a new pod starts, and every workload has its ready pods again
  plainkube.cluster._step:
    do: interruption.after
    nodes: "{{ __verify_returned }}"
    image: "{{ verify_image if verify_workload | bool else '' }}"
    deadline: "{{ verify_deadline }}"
    accept_risks: "{{ plainkube_accept_risks }}"
    drain_seconds: "{{ plainkube_drain_seconds }}"
  run_once: true
