---
argument_specs:
  main:
    short_description: Packages, kernel modules, sysctls, limits and users of a host
    description:
      - Prepares a host for all other roles. C(--check --diff) shows every change.
    options:
      host_packages:
        type: dict
        default:
          Debian: [ca-certificates, conntrack, ethtool, haproxy, iproute2, kmod, nftables, openssl, procps, socat, util-linux]
          RedHat: [ca-certificates, conntrack-tools, ethtool, haproxy, iproute, kmod, nftables, openssl, procps-ng, socat, util-linux]
        # +syntax: {".*[]": line}
        description:
          - Distribution packages to install, by family of the distribution as Ansible names it.
          - The role also installs the packages that the host's components need, such as C(ipset) for kube-router.
      host_extra_packages:
        type: dict
        default: {}
        # +syntax: {".*[]": line}
        description: Packages to install in addition to O(host_packages), for example for your own pod network or a CSI driver.
        options:
          Debian: {type: list, elements: str, description: Packages of Debian and Ubuntu.}
          RedHat: {type: list, elements: str, description: Packages of the RHEL family.}
      host_kernel_modules:
        type: list
        elements: str
        # +derived: >-
        # +  {{ ['overlay', 'br_netfilter', 'nf_conntrack', 'nf_tables'] + cluster_facts.network.kernel_modules
        # +     + (['iscsi_tcp'] if plainkube_iscsi_clients | bool and 'nodes' in cluster_kinds else []) }}
        # +syntax: {"[]": word}
        description:
          - Kernel modules to load now and at boot, including those of the pod network. Set it to an empty list on hosts without loadable modules.
      host_sysctls:
        type: dict
        default: {}
        # +syntax: {"{}": sysctl, ".*": line}
        description:
          - sysctl values, in addition to those that the role sets, or instead of them. To leave a key unchanged on the host, set it to an empty value.
          - The values that Kubernetes needs win over the host's other files. Every run restores them if something has changed them.
      host_limits:
        type: dict
        default: {}
        # +syntax: {".*": limit, "{}": word}
        description: Limits for login sessions, as a mapping of items in limits.conf(5) to values. Units have their own limits.
      host_metrics_folder:
        type: path
        default: /var/lib/prometheus/node-exporter
        # +syntax: directory?
        description:
          - Folder of node_exporter's textfile collector, for metrics about certificates. Hosts without this folder write none.
