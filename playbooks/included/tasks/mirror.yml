---
- name: Validate the inventory
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: validate, rolespec_validate: false, public: true}

- name: Prepare the artifacts of the inventory's versions
  plainkube.cluster._step:
    do: mirror
    versions: "{{ cluster_versions }}"
    architectures: "{{ __cluster_architectures }}"
    images: "{{ 'archive' in cluster_facts.image_sources }}"
    fill: "{{ __cluster_fills_mirror }}"
  register: __cluster_mirror
  run_once: true

- name: Show the result
  ansible.builtin.debug:
    msg: "{{ __cluster_mirror.msg }}"
  run_once: true
