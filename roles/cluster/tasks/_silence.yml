---
# __cluster_silence: the reason for the silence, or empty to end it. __cluster_silenced: the hosts, if not this one.
- name: Begin or end the silence for the host's alerts
  plainkube.cluster._step:
    do: silence
    watcher: "{{ __cluster_watcher }}"
    hosts: "{{ __cluster_silenced | default([inventory_hostname]) }}"
    reason: "{{ __cluster_silence }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    drain_seconds: "{{ plainkube_drain_seconds }}"
  delegate_to: "{{ __cluster_watcher }}"
  loop: "{{ cluster_facts.topology.monitoring | map(attribute='name') | list }}"
  loop_control: {loop_var: __cluster_watcher}
