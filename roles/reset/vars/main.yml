---
__reset_hosts: "{{ cluster_facts.topology.kinds | list }}"
__reset_snapshots: /var/lib/etcd-backup/snapshots
__reset_kept_snapshots: "/var/lib/{{ plainkube_cluster_name }}-etcd-snapshots-{{ now(utc=true).strftime('%Y%m%dT%H%M%SZ') }}"
