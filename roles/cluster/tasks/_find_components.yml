---
# For roles that need a host's ports: those of a component count for as long as it runs, even if it is turned off.
- name: Find the optional components on the host
  plainkube.cluster._step: {do: find_components}
  register: __cluster_search
  when: not __cluster_inspected
  # site.yml skips it on all hosts. Doing that once saves a process for each of the others.
  run_once: "{{ __cluster_skips_idle is defined }}"
