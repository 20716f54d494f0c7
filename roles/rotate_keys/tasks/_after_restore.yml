---
- name: Encrypt the restored Secrets with the present key
  ansible.builtin.import_tasks: _rewrite.yml

- name: Take the retired keys away from the API servers
  ansible.builtin.import_tasks: _before_api.yml

- name: Replace former CAs in the restored objects
  plainkube.cluster._step: {do: rotation_step.tidy, state_dir: "{{ plainkube_state_dir }}"}
  run_once: true
