breaking_changes:
  - >-
    Host firewall - It is on by default. If it would cut a program, a port of a pod or a connection that is in use, the first run stops and prints the
    lines that keep it. It cannot see what is idle: add your own collectors of metrics and checks by ping to ``host_firewall_ports``, the networks that
    reach pods through BGP peers or with eBPF to ``host_firewall_pod_clients``, and those of other containers on the hosts to
    ``host_firewall_routed_networks``. ``plainkube_firewall: false`` turns it off: `host firewall <docs/host-firewall.md>`__.
  - >-
    Host firewall - Pods no longer reach SSH or etcd on the hosts, nor link-local addresses except for DNS. If pods need a cloud's metadata service, set
    ``host_firewall_link_local``. If AWX runs in the cluster that it manages, add ``{port: 22, from: [pods, nodes]}`` to ``host_firewall_ports``.
  - Host firewall - Port 10256 only admits edge hosts. If a load balancer of your own checks it, add that port to ``host_firewall_ports``.
  - >-
    Hardening - Every host gets the controls that can end no login and no route. After the next boot, the modules of rare protocols and file systems
    no longer load. To keep one, name its control in ``host_hardening_skip``: `hardening <docs/hardening.md>`__.
security_fixes:
  - >-
    Services - Clients outside the ``loadBalancerSourceRanges`` of a Service with an address of the pool still reached it at its node ports. The upgrade
    closes them. Add the clients that need a node port to the ranges.
