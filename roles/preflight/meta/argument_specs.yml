---
argument_specs:
  main:
    short_description: Check all hosts before anything is changed
    description:
      - Reads all hosts in one round trip, compares them with the requirements and with each other, and fails once with all problems.
      - Reports problems that do not prevent an installation, such as a slow disk for etcd, as warnings.
    # +marks: [per_host]
    options:
      preflight_minimum_memory_mib:
        type: dict
        default:
          etcd: 900
          control_plane: 1700
          worker: 900
          edge: 200
          monitoring: 900
        # +syntax: {".*": 0..}
        # +marks: [not_installed]
        description:
          - Minimum memory in MiB for each kind of host. If a host is of several kinds, the largest value applies.
      preflight_minimum_disk_mib:
        type: dict
        default:
          /etc: 16
          /opt: 1024
          /var/lib/containerd: 4096
          /var/lib/kubelet: 1024
          /var/lib/etcd: 2048
        # +syntax: {".*": 0.., "{}": absolute_path}
        # +marks: [not_installed]
        description:
          - >-
            Minimum free space in MiB for each folder. Values of folders on the same file system are added. For a folder with existing data, a tenth is
            sufficient. Folders that a host does not use are ignored.
      preflight_minimum_kernel:
        type: str
        default: "5.13"
        # +syntax: kernel
        # +marks: [not_installed]
        description: Oldest kernel release.
      preflight_kernel_modules:
        type: list
        elements: str
        # +derived: "{{ ['overlay', 'br_netfilter', 'nf_conntrack', 'nf_tables'] + cluster_facts.network.kernel_modules }}"
        # +syntax: {"[]": word}
        # +marks: [not_installed]
        description:
          - Kernel modules that a node needs, built in or as files. They include those of the pod network.
      preflight_programs:
        type: list
        elements: str
        default:
          - conntrack
          - ethtool
          - haproxy
          - ip
          - mount
          - modprobe
          - nft
          - openssl
          - socat
          - sysctl
        # +syntax: {"[]": word}
        # +marks: [not_installed]
        description:
          - Programs from packages of the distribution. If one is missing, the host must be able to resolve its package sources.
      preflight_edge_programs:
        type: list
        elements: str
        default: [haproxy, openssl]
        # +syntax: {"[]": word}
        # +marks: [not_installed]
        description:
          - The same for edge hosts.
      preflight_ports:
        type: list
        elements: dict
        # +derived: "{{ __preflight_ports }}"
        # +syntax: {"[].port": 0..65535}
        # +marks: [not_installed]
        description:
          - Ports that must be free. By default, those of the components that run on the host.
        options:
          port:
            type: int
            description: TCP port.
            required: true
          address:
            type: str
            description: Address, V(0.0.0.0) for all.
            required: true
          process:
            type: str
            description:
              - Name of the program that may already use the port, in one of the cluster's units.
            required: true
      preflight_etcd_data_dir:
        type: path
        default: /var/lib/etcd
        # +syntax: absolute_path
        # +marks: [not_installed]
        description: Folder of the etcd member's data, as in the role etcd.
      preflight_resolv_conf:
        type: path
        default: /etc/resolv.conf
        # +syntax: absolute_path
        description: The host's resolver file. If it lists only the stub of systemd-resolved, the file with the upstream servers is used instead.
      preflight_allow_cgroup_v1:
        type: bool
        default: false
        description:
          - Accept cgroup v1. The kubelet is configured for it too.
      preflight_allow_selinux:
        type: bool
        default: false
        # +marks: [not_installed]
        description:
          - Accept new hosts on which SELinux is enforcing, because you have a policy of your own for the cluster.
      preflight_allow_swap:
        type: bool
        default: false
        description:
          - Accept swap on nodes, and let the kubelet start with it.
      preflight_try_network:
        type: bool
        default: true
        # +marks: [not_installed, per_cluster]
        description: Whether C(site.yml) tries the connections to a new host before it changes anything. Set it for all hosts.
      preflight_allow_network_overlap:
        type: bool
        default: false
        # +marks: [not_installed]
        description:
          - Accept pod and Service networks that overlap an interface, a route or a name server of a node. The cluster cannot reach those addresses.
      preflight_maximum_clock_offset_seconds:
        type: float
        default: 2
        # +syntax: 0..
        # +marks: [not_installed]
        description:
          - Maximum difference between the clock of a host, or of the controller, and the median of all. The inaccuracy of the measurement is subtracted.
      preflight_expect_time_service:
        type: bool
        default: true
        # +marks: [not_installed]
        description:
          - Warn if no time service synchronises the clock of a host. Set it to false if the host of a virtual machine or container does that.
      preflight_fsync_p99_warning_milliseconds:
        type: float
        default: 10
        # +syntax: 0..
        # +marks: [not_installed]
        description:
          - Warn if synchronous writes to the disk of etcd take longer than this (99th percentile).
