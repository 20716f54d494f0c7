---
argument_specs:
  main:
    short_description: kube-proxy, by default with nftables
    description:
      - Runs kube-proxy as a systemd unit. The mode C(ipvs) is not supported, because upstream is removing it.
    options:
      kube_proxy_mode:
        type: str
        choices: [nftables, iptables]
        default: nftables
        description:
          - Proxy mode. V(iptables) is for kernels older than 5.13.
      kube_proxy_node_port_addresses:
        type: list
        elements: str
        default: [primary]
        # +syntax: {"[]": node_port_network}
        description:
          - Addresses on which node ports are open, as CIDRs or V(primary).
      kube_proxy_conntrack:
        type: dict
        default: {}
        # +syntax: {".*Timeout": "go_duration?"}
        description:
          - Section conntrack of the configuration. If empty, the defaults of Kubernetes apply.
      kube_proxy_extra_config:
        type: dict
        default: {}
        # +syntax: free
        description: Fields of the KubeProxyConfiguration, which are merged with the role's.
      kube_proxy_oom_score_adjust:
        type: int
        default: -998
        # +syntax: -1000..1000
        # +marks: [tuning]
        description:
          - OOM score adjustment of the process, from -1000 to 1000. Negative values need CAP_SYS_RESOURCE.
      kube_proxy_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description: Lifetime of its certificates, in days.
