---
- name: Create the next generation of keys on the controller
  plainkube.cluster._rotation_step:
    step: begin
    kinds: "{{ __cluster_rotated_keys }}"
    authorities: "{{ __authorities_wanted + [__authorities_wanted_signer | combine({'name': 'signer'})] }}"
  run_once: true
