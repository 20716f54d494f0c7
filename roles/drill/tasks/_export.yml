---
- name: Write the experiments for Chaos Toolkit
  plainkube.cluster._step:
    do: drill_export
    name: "{{ drill_name }}"
    directory: "{{ drill_export_dir }}"
  register: __drill_exported

- name: Show the files
  ansible.builtin.debug:
    msg: "{{ __drill_exported.paths }}"
