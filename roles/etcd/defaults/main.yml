---
# One etcd member per host. Documented in meta/argument_specs.yml.
etcd_version: "{{ cluster_versions.etcd }}"
etcd_members: "{{ cluster_facts.topology.etcd }}"
etcd_name: "{{ inventory_hostname }}"
etcd_address: "{{ plainkube_address }}"
etcd_cluster_token: "{{ plainkube_cluster_name }}"
etcd_data_dir: /var/lib/etcd
etcd_snapshot_dir: /var/lib/etcd-snapshots
etcd_allow_downgrade: false
etcd_quota_bytes: 8589934592
etcd_heartbeat_milliseconds: 100
etcd_election_milliseconds: 1000
etcd_certificate_days: "{{ plainkube_certificate_days }}"
etcd_extra_arguments: {}
etcd_open_files: 65536
etcd_oom_score_adjust: -900
etcd_replace_member: "{{ member | default('') }}"
etcd_replace_confirm: "{{ confirm | default('', true) }}"
