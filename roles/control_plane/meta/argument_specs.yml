---
argument_specs:
  main:
    short_description: API server, controller manager and scheduler as sandboxed systemd units
    description:
      - Each service runs as its own user. Keys belong to root, and systemd passes copies to the service that needs them.
      - Restarts one host at a time, and only if another API server is ready.
    options:
      control_plane_version:
        type: str
        # +derived: "{{ __cluster_release.control_plane }}"
        # +syntax: release
        # +marks: [one_run]
        description: Release of Kubernetes.
      control_plane_address:
        type: str
        # +derived: "{{ plainkube_address }}"
        # +syntax: address
        description:
          - Address on which the API server of this host listens, and which it announces.
      control_plane_names:
        type: list
        elements: str
        # +derived: "{{ plainkube_api_names }}"
        # +syntax: {"[]": host}
        description:
          - Additional names and addresses for the API server's certificate.
      control_plane_etcd_endpoints:
        type: list
        elements: str
        # +derived: ["https://127.0.0.1:{{ cluster_ports['kube-apiserver'].etcd }}"]
        # +syntax: {"[]": word}
        description:
          - URLs at which the API server reaches etcd. The default is the proxy on its own host, which avoids members that do not work.
      control_plane_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description: Lifetime of the certificates, in days.
      control_plane_kubelet_certificate_minutes:
        type: int
        # +derived: "{{ plainkube_kubelet_certificate_minutes }}"
        # +syntax: 1..
        description:
          - Lifetime in minutes of the certificates that the controller manager signs, mainly the kubelets' client certificates.
      control_plane_pod_security:
        type: dict
        default: {enforce: baseline, audit: restricted, warn: restricted}
        # +syntax: checked_elsewhere
        description:
          - Pod Security levels for namespaces without such labels.
        options:
          enforce:
            type: str
            choices: [privileged, baseline, restricted]
            description:
              - Pods that violate this level are refused.
          audit:
            type: str
            choices: [privileged, baseline, restricted]
            description:
              - Pods that violate this level are marked in the audit log.
          warn:
            type: str
            choices: [privileged, baseline, restricted]
            description:
              - Clients that create a pod that violates this level get a warning.
      control_plane_pod_security_exempt_namespaces:
        type: list
        elements: str
        default: [kube-system]
        # +syntax: {"[]": namespace}
        description: Namespaces to which the Pod Security defaults do not apply.
      control_plane_admission_plugins:
        type: list
        elements: str
        default: [NodeRestriction, EventRateLimit, DenyServiceExternalIPs]
        # +syntax: {"[]": word}
        description:
          - Admission plugins in addition to the defaults of Kubernetes.
          - Without C(DenyServiceExternalIPs), anybody who can create Services can redirect all traffic for an address to themselves.
      control_plane_event_rate:
        type: dict
        default: {qps: 1000, burst: 5000}
        # +syntax: {".*": 1..}
        # +marks: [tuning]
        description:
          - Rate limit for events of each API server.
        options:
          qps:
            type: int
            description: Events per second.
          burst:
            type: int
            description:
              - Maximum burst of events.
      control_plane_audit_keep:
        type: dict
        default: {days: 30, files: 100, megabytes: 100}
        # +syntax: {".*": 0..}
        description: How much of the audit log is kept on the host.
        options:
          days:
            type: int
            description:
              - Age in days at which a file is deleted.
          files:
            type: int
            description: Number of old files, which are compressed.
          megabytes:
            type: int
            description:
              - Size in megabytes, before compression, at which a new file is started.
      control_plane_audit_rules:
        type: list
        elements: dict
        default: []
        # +syntax: free
        description:
          - Audit rules that take precedence over the built-in ones, in the format of an C(audit.k8s.io/v1) Policy.
      control_plane_etcd_check_interval:
        type: str
        default: 2s
        # +syntax: haproxy_interval
        # +marks: [tuning]
        description: Interval between an API server's health checks of a healthy etcd member. A member that hangs gets requests for up to this much longer.
      control_plane_shutdown_delay:
        type: str
        # +derived: "{{ 2 * __cluster_check_factor + 3 }}s"
        # +syntax: go_duration
        # +marks: [tuning]
        description:
          - How long an API server continues to serve requests after it has reported that it is not ready. Must be longer than the proxies need to notice.
          - The default is C(5s) for up to 100 nodes, and two seconds more for each further 100.
      control_plane_node_lost_seconds:
        type: int
        default: 50
        # +syntax: 1..
        description:
          - >-
            Seconds without a heartbeat after which a node counts as lost, and its pods stop getting traffic. Kubelets send a heartbeat every 5 seconds. With
            a low value, healthy nodes count as lost if the API is slow for that long.
      control_plane_spread_constraints:
        type: list
        elements: dict
        # The scheduler does not spread pods over nodes that lack the label of any of these constraints.
        # +derived: >-
        # +  {{ [{'maxSkew': 1, 'topologyKey': 'kubernetes.io/hostname', 'whenUnsatisfiable': 'ScheduleAnyway'}]
        # +     + ([{'maxSkew': 1, 'topologyKey': 'topology.kubernetes.io/zone', 'whenUnsatisfiable': 'ScheduleAnyway'}]
        # +        if __control_plane_has_zones else []) }}
        # +syntax: {"[].maxSkew": 1.., "[].topologyKey": label_key}
        # +marks: [tuning]
        description:
          - Default topology spread constraints for pods. By default, replicas spread over hosts, and over zones if every worker has one.
          - Every worker needs the labels of all constraints. The scheduler does not spread pods over the others.
      control_plane_apiserver_extra_arguments:
        type: dict
        default: {}
        # +syntax: {"{}": argument_name, ".*": line}
        # +marks: [per_host]
        description:
          - Further command-line arguments of the API server by name, without the dashes.
          - An argument replaces the role's own of the same name.
          - >-
            These are added to the role's own instead, because the cluster needs those: V(authorization-mode), V(enable-admission-plugins),
            V(service-account-issuer), V(service-account-key-file), V(requestheader-allowed-names) and the three
            V(requestheader-*) arguments for the headers of user, group and extras.
          - V(authorization-config), V(authentication-config) and V(admission-control-config-file) are refused, because these files have safeguards.
      control_plane_controller_manager_extra_arguments:
        type: dict
        default: {}
        # +syntax: {"{}": argument_name, ".*": line}
        # +marks: [per_host]
        description:
          - Further command-line arguments of the controller manager by name, without the dashes.
          - An argument replaces the role's own of the same name.
      control_plane_scheduler_extra_arguments:
        type: dict
        default: {}
        # +syntax: {"{}": argument_name, ".*": line}
        # +marks: [per_host]
        description:
          - Further command-line arguments of the scheduler by name, without the dashes.
          - An argument replaces the role's own of the same name.
      control_plane_deadline:
        type: int
        default: 300
        # +syntax: 0..
        # +marks: [tuning, per_host]
        description:
          - Seconds until API server, controller manager and scheduler must be ready. The first start on a slow machine takes longest.
      control_plane_open_files:
        type: int
        default: 65536
        # +syntax: 1..
        description: Limit of open files of each process. An API server can have a third as many connections to etcd.
      control_plane_oom_score_adjust:
        type: int
        default: -900
        # +syntax: -1000..1000
        # +marks: [tuning]
        description:
          - OOM score adjustment of the process, from -1000 to 1000. Negative values need CAP_SYS_RESOURCE.
