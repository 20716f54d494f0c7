---
- name: Move the shared addresses to other nodes
  plainkube.cluster._step:
    do: addresses.hand_over
    host_stops: "{{ __cluster_host_stops }}"
    accept_risks: "{{ plainkube_accept_risks }}"
