---
# Also on the etcd and control-plane hosts outside --limit: no other host keeps the record.
- name: Write the cluster's record
  plainkube.cluster._step:
    do: record.write
    text: "{{ cluster_preflight['_record'].text }}"
    outdated: "{{ __cluster_keeper in cluster_preflight['_record'].outdated }}"
    state_dir: "{{ plainkube_state_dir }}"
  delegate_to: "{{ __cluster_keeper }}"
  loop: "{{ cluster_preflight['_record'].write_to }}"
  loop_control: {loop_var: __cluster_keeper}
  run_once: true
