---
- name: Plan where the volumes go
  plainkube.cluster._step:
    do: volume_plans.removal
    hosts: "{{ cluster_facts['_leaving'].names }}"
    identity: __remove_node_facts
    has_storage: "{{ plainkube_storage }}"
    discard: "{{ local_volumes_discard }}"
    store: "{{ __local_volumes_store }}"
  delegate_to: "{{ cluster_facts.topology.control_plane[0].name }}"
  run_once: true
  register: __local_volumes_plan
