---
# A whole run of site.yml that a scheduler has started tells the etcd hosts when it begins, and when it has succeeded.
- name: Note the regular run
  plainkube.cluster._step:
    do: regular_run.note
    has_ended: "{{ __cluster_run_has_ended }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    certificate_days: "{{ plainkube_certificate_days }}"
  when: __is_regular and plainkube_etcd_group in group_names
  run_once: "{{ not __is_regular }}"
  vars:
    __is_regular: "{{ __cluster_is_site is defined and lookup('plainkube.cluster._compute', 'is_regular_run') }}"
