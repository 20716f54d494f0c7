---
# A whole run of site.yml that a scheduler has started tells the etcd hosts when it begins, and when it has succeeded.
# Other runs have no host in this play.
- name: Note the regular run
  hosts: >-
    {{ lookup('plainkube.cluster._compute', 'cluster_groups')
       if (awx_schedule_id is defined or lookup('ansible.builtin.env', 'PLAINKUBE_REGULAR_RUN') == 'true')
       and not ansible_check_mode and ansible_limit is undefined and not ansible_skip_tags
       else 'all:!all' }}
  gather_facts: false
  order: sorted
  tasks:
    # It begins before the validation, whose failure counts too.
    - name: Load the cluster's variables
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}
    - name: Note the regular run
      plainkube.cluster._step:
        do: regular_run.note
        has_ended: "{{ __cluster_run_has_ended }}"
        cluster_name: "{{ plainkube_cluster_name }}"
        certificate_days: "{{ plainkube_certificate_days }}"
      when: plainkube_etcd_group in group_names
