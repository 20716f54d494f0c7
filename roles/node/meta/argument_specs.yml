---
argument_specs:
  main:
    short_description: The kubelet, with a client certificate that renews itself
    description:
      - >-
        Runs the kubelet as a systemd unit. Its client certificate comes from the CSR API and is renewed automatically. The controller issues its serving
        certificate, because Kubernetes does not approve such requests automatically.
    options:
      node_zone:
        type: str
        # +derived: "{{ plainkube_zone }}"
        # +syntax: label_value
        description:
          - Failure domain. It becomes the label C(topology.kubernetes.io/zone) when the node registers.
      node_taints:
        type: list
        elements: dict
        # +derived: "{{ plainkube_node_taints }}"
        # +syntax: {"[].key": label_key, "[].value": label_value}
        description:
          - >-
            Taints with which the node registers. Use C(kubectl taint) to change them later. A control-plane host that is not in the workers' group also gets
            the control-plane taint.
        options:
          key:
            type: str
            required: true
            description: Key of the taint.
          value:
            type: str
            description: Value of the taint.
          effect:
            type: str
            required: true
            choices: [NoSchedule, PreferNoSchedule, NoExecute]
            description: What it does to pods that do not tolerate it.
      node_cgroup_driver:
        type: str
        choices: [systemd, cgroupfs]
        default: systemd
        description:
          - Cgroup driver of pods. Must be the same as containerd's.
      node_fail_cgroup_v1:
        type: bool
        # +derived: "{{ not preflight_allow_cgroup_v1 | default(false) | bool }}"
        description:
          - Refuse to start on a host with cgroup v1. By default it does, unless C(preflight_allow_cgroup_v1) is true.
      node_protect_kernel_defaults:
        type: bool
        default: true
        description:
          - Refuse to start if sysctl values differ from those that the role host sets.
      node_maximum_pods:
        type: int
        default: 110
        # +syntax: 0..
        description:
          - Maximum number of pods on the node. It must fit into the node's part of the pod network.
      node_pod_pids_limit:
        type: int
        default: 4096
        # +syntax: -1..
        description:
          - Maximum number of processes in a pod.
      node_resolv_conf:
        type: path
        # +derived: "{{ '/etc/kubernetes/resolv.conf' if plainkube_dns_servers else cluster_resolver_file }}"
        # +syntax: absolute_path?
        description:
          - Resolver file with the name servers and search domains that pods inherit for names outside of the cluster.
          - Pods get neither its name servers on loopback nor its search domains with a wildcard record. See C(docs/dns.md).
          - >-
            By default, the host's resolver file, or the one with the upstream servers if the host uses systemd-resolved. If C(plainkube_dns_servers) is set, a
            file with only these servers.
      node_search_domains:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": dns_zone}
        description:
          - Search domains of pods, after those of the cluster, if C(plainkube_dns_servers) is set.
      node_system_reserved:
        type: dict
        default: {cpu: 200m, memory: 512Mi, ephemeral-storage: 1Gi}
        # +syntax: {".ephemeral-storage": bytes, ".memory": bytes, ".cpu": cpu, ".pid": count_or_percent, "{}": reserved_resource}
        description:
          - Resources that are reserved for services of the host.
      node_kube_reserved:
        type: dict
        # +derived: {cpu: 200m, memory: "{{ __node_kube_memory }}", ephemeral-storage: 1Gi}
        # +syntax: {".ephemeral-storage": bytes, ".memory": bytes, ".cpu": cpu, ".pid": count_or_percent, "{}": reserved_resource}
        description:
          - >-
            Resources that are reserved for kubelet, containerd and other components of Kubernetes. The default is 255 MiB and 11 MiB for each pod that fits
            on the host. On control-plane hosts, 768 MiB and 400 MiB for every 25 nodes are added. It is never more than a third of the host's memory.
      node_eviction_hard:
        type: dict
        default: {memory.available: 200Mi, nodefs.available: 10%, nodefs.inodesFree: 5%, imagefs.available: 15%, imagefs.inodesFree: 5%}
        # +syntax: {".*.inodesFree": count_or_percent, ".pid.available": count_or_percent, ".*.available": bytes_or_percent, "{}": eviction_signal}
        description:
          - Thresholds at which the kubelet evicts pods immediately.
      node_shutdown_grace_period:
        type: str
        default: 60s
        # +syntax: go_duration
        # +marks: [tuning]
        description:
          - How long the shutdown of a host waits for its pods. Use C(0s) on hosts without systemd-logind.
          - It must not be shorter than O(node_shutdown_grace_period_critical_pods).
          - >-
            Unless it is C(0s), the package C(dbus) is installed. A period of more than 30 s becomes C(InhibitDelayMaxSec) in
            C(/etc/systemd/logind.conf.d/zz-plainkube.conf).
      node_shutdown_grace_period_critical_pods:
        type: str
        default: 20s
        # +syntax: go_duration
        # +marks: [tuning]
        description:
          - Part of O(node_shutdown_grace_period) that is reserved for critical pods.
      node_extra_config:
        type: dict
        default: {}
        # +syntax: free
        description: Fields of the KubeletConfiguration, merged with the role's. With C(preflight_allow_swap), C(failSwapOn) is false unless you set it here.
      node_extra_arguments:
        type: dict
        default: {}
        # +syntax: {"{}": argument_name, ".*": line}
        description:
          - Further command-line arguments by name, without the dashes.
          - An argument replaces the role's own of the same name. Only V(node-labels) is added to the role's own.
      node_oom_score_adjust:
        type: int
        default: -999
        # +syntax: -1000..1000
        # +marks: [tuning]
        description:
          - OOM score adjustment of the process, from -1000 to 1000. Negative values need CAP_SYS_RESOURCE.
      node_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description: Lifetime of its certificates, in days. The kubelet's bootstrap certificate is valid for 90 days at most.
