---
- name: Create the next generation of keys on the controller
  plainkube.cluster._step:
    do: rotation_step.begin
    kinds: "{{ __cluster_rotated_keys }}"
    authorities: "{{ __authorities_and_signer }}"
    preflight: __preflight_facts
    secrets: __rotate_keys_secrets
    state_dir: "{{ plainkube_state_dir }}"
  run_once: true
