---
# If the API did not answer the first time, site.yml repeats this after it has run the control plane.
- name: Check that no new safeguard cuts something in use
  plainkube.cluster._step:
    do: safeguards
    has_api: "{{ cluster_facts.topology.control_plane | map(attribute='name') | reject('in', cluster_preflight['_new_hosts']) | list | length > 0 }}"
    accepted: "{{ plainkube_accept_risks }}"
    is_first: "{{ __cluster_safeguards is undefined }}"
  register: __cluster_safeguards
  run_once: true
