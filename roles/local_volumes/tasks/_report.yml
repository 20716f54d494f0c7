---
# For a play on all nodes: __local_volumes_found has the claims, and __local_volumes_report what each node knows of its own.
- name: List the claims
  plainkube.cluster._step: {do: volume_backups.find}
  run_once: true
  register: __local_volumes_found

- name: Look at the node's volumes
  plainkube.cluster._step: {do: volume_backups.report, volumes: "{{ __local_volumes_found.nodes[inventory_hostname] }}"}
  when: inventory_hostname in __local_volumes_found.nodes
  register: __local_volumes_report
