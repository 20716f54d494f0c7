---
argument_specs:
  main:
    short_description: One etcd member per host, as a sandboxed systemd unit
    description:
      - Installs etcd, issues its certificates, runs the member and waits until all members of the cluster are healthy.
      - Restarts members one at a time, and only if the others are healthy.
    options:
      etcd_version:
        type: str
        # +derived: "{{ cluster_versions.etcd }}"
        # +syntax: release
        # +marks: [one_run]
        description:
          - Release of etcd. It must be in the catalogue.
      etcd_members:
        type: list
        elements: dict
        # +derived: "{{ cluster_facts.topology.etcd }}"
        # +syntax: {"[].address": address, "[].name": word}
        description: All members of the cluster.
        options:
          name:
            type: str
            required: true
            description: Name of the member.
          address:
            type: str
            required: true
            description: Address at which clients and peers reach it.
          address_ipv6:
            type: str
            description: IPv6 address of its host. etcd does not use it.
          zone:
            type: str
            description: Failure zone of its host.
      etcd_name:
        type: str
        # +derived: "{{ inventory_hostname }}"
        # +syntax: word
        description: Name of this host's member.
      etcd_address:
        type: str
        # +derived: "{{ plainkube_address }}"
        # +syntax: address
        description: Address of this host that clients and peers use.
      etcd_cluster_token:
        type: str
        # +derived: "{{ plainkube_cluster_name }}"
        # +syntax: line
        description:
          - Token that distinguishes this cluster from others when its members start for the first time.
      etcd_data_dir:
        type: path
        default: /var/lib/etcd
        # +syntax: directory
        description:
          - Data folder, with mode 0700 and owned by the user etcd. Use a dedicated disk with a fast fsync.
      etcd_snapshot_dir:
        type: path
        default: /var/lib/etcd-snapshots
        # +syntax: directory
        # +marks: [per_host]
        description:
          - Folder for the verified snapshot that is taken before an upgrade. The newest five are kept. A reset leaves another folder than the default as it is.
      etcd_allow_downgrade:
        type: bool
        default: false
        # +marks: [one_run, per_host]
        description:
          - Allow a downgrade. etcd can go back one minor release, from 3.6 on.
      etcd_quota_bytes:
        type: int
        default: 8589934592
        # +syntax: -1..
        description:
          - Size in bytes at which the database refuses writes. etcd's authors recommend 8 GiB at most.
      etcd_reserved_bytes:
        type: int
        default: 1073741824
        # +syntax: 0..
        description:
          - Disk space that is kept for etcd if pods write to its file system, at most 4 % of that. With V(0), nothing is reserved. See C(docs/etcd.md).
      etcd_heartbeat_milliseconds:
        type: int
        default: 100
        # +syntax: 1..50000
        # +marks: [tuning]
        description:
          - Interval between heartbeats of the leader. Set it to about the round-trip time between members, and to the same value on all members.
      etcd_election_milliseconds:
        type: int
        default: 1000
        # +syntax: 1..50000
        # +marks: [tuning]
        description:
          - Time without a heartbeat after which a member starts an election. Set it to at least ten round-trip times, and to the same value on all members.
      etcd_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description: Lifetime of the member's certificates, in days.
      etcd_extra_arguments:
        type: dict
        default: {}
        # +syntax: {"{}": argument_name, ".*": line}
        description:
          - Further command-line arguments by name, without the dashes.
          - An argument replaces the role's own of the same name. Only V(feature-gates) is added to the role's own.
          - Do not set V(wal-dir). A member whose log is not in its data folder can be neither restored nor replaced.
      etcd_open_files:
        type: int
        default: 65536
        # +syntax: 1..
        description: Limit of open files of the process.
      etcd_oom_score_adjust:
        type: int
        default: -900
        # +syntax: -1000..1000
        # +marks: [tuning]
        description:
          - OOM score adjustment of the process, from -1000 to 1000. Negative values need CAP_SYS_RESOURCE.
      etcd_replace_member:
        type: str
        # +derived: "{{ member | default('') }}"
        # +syntax: checked_elsewhere
        # +marks: [one_run]
        description: Name of the etcd host whose member is rebuilt from the others. C(plainkube.cluster.replace_etcd_member) takes it from C(-e member=HOST).
      etcd_replace_confirm:
        type: str
        # +derived: "{{ confirm | default('', true) }}"
        # +syntax: checked_elsewhere
        # +marks: [one_run]
        description: Name of the cluster, as a confirmation. The playbook gets it from C(-e confirm=NAME).
