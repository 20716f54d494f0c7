---
- name: Plan how the volumes are filled
  plainkube.cluster._step: {do: volume_plans.twin, discard: "{{ local_volumes_discard }}", store: "{{ __local_volumes_store }}"}
  delegate_to: "{{ __twin_host if plainkube_twin_of else inventory_hostname }}"
  register: __local_volumes_plan
