---
# Requirements of all hosts before Kubernetes is installed. Documented in meta/argument_specs.yml.
host_packages:
  Debian: [ca-certificates, conntrack, ethtool, haproxy, iproute2, kmod, nftables, openssl, procps, socat, util-linux]
  RedHat: [ca-certificates, conntrack-tools, ethtool, haproxy, iproute, kmod, nftables, openssl, procps-ng, socat, util-linux]
host_extra_packages: {}
host_kernel_modules: >-
  {{ ['overlay', 'br_netfilter', 'nf_conntrack', 'nf_tables'] + cluster_facts.network.kernel_modules
     + (['iscsi_tcp'] if plainkube_iscsi_clients | bool and 'nodes' in cluster_kinds else []) }}
host_sysctls: {}
host_limits: {}
host_metrics_folder: /var/lib/prometheus/node-exporter
