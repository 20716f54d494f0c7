---
- name: Check that the controls hold
  plainkube.cluster._step: {do: harden, look: true, must_hold: true}
  module_defaults: {plainkube.cluster._step: "{{ __host_hardening_arguments }}"}
