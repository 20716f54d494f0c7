---
- name: Count the Secrets before
  ansible.builtin.import_tasks: _census.yml

- name: Write all Secrets again
  plainkube.cluster._step:
    do: rotation_step.rewrite
    counts: "{{ __rotate_keys_census.counts }}"
    state_dir: "{{ plainkube_state_dir }}"
  run_once: true

- name: Count the Secrets afterwards
  ansible.builtin.import_tasks: _census.yml
