---
# Also those outside --limit, and one that is being removed. __cluster_asks_edge: false if no edge host is concerned.
- name: Ask the edge hosts whether they serve clients
  plainkube.cluster._step: {do: interruption.serves, host: "{{ __cluster_edge_host }}"}
  delegate_to: "{{ __cluster_edge_host }}"
  loop: "{{ __cluster_whole.topology.edge | map(attribute='name') | list if __cluster_asks_edge | default(true) else [] }}"
  loop_control: {loop_var: __cluster_edge_host}
  vars: {__cluster_whole: "{{ cluster_facts['_leaving'].facts | default(cluster_facts) }}"}
  run_once: true
  register: __cluster_edge_answers
