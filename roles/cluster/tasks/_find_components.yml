---
# For roles that need a host's ports: those of a component count for as long as it runs, even if it is turned off.
- name: Find the optional components on the host
  plainkube.cluster._step: {do: find_components}
  register: __cluster_search
  when: not __cluster_inspected
