minor_changes:
  - >-
    Options - Turning an option off works in one way for all components: the next run removes their services, files, certificates and API
    objects, closes their ports, and keeps your data. The DNS cache and the storage provisioner run on, with a warning, until you name them in
    ``plainkube_remove_kept``: `options <docs/options.md>`__.
  - >-
    Edge - If you clear ``plainkube_edge_address``, the next run removes keepalived. One that an earlier release has left running is named
    in a warning, and stays until you ask for its removal.
  - >-
    Monitoring - Turning it off also clears a monitoring host outside the cluster, except for its data. If you turned it off under 1.0.0 and
    did not reset that host, Prometheus still runs there. To remove it, run ``site.yml`` once with ``plainkube_remove_kept: [prometheus]``.
bugfixes:
  - Hardening - The first run no longer fails on edge and monitoring hosts that lack ``openssl``, and neither does ``harden_hosts.yml`` on new hosts.
  - >-
    Keys - A cluster with a separate monitoring host can rotate its keys. Preflight and ``reset.yml`` now also check which cluster such a
    host belongs to.
  - >-
    Keys - A rotation, or the restore of a backup with a former CA, no longer restarts the workloads of ``plainkube_applications``. A rotation
    names those that may need a restart, like any other workload of yours.
  - Certificates - ``list_certificates.yml`` no longer fails with a log server that has no CA or client certificate of its own.
  - Firewall - The ports of the DNS cache and of keepalived stay open for as long as they run, also after their option was turned off.
  - Explain - ``explain_host.yml`` knows the ports of a LoadBalancer pool and of the NFS client. It reported them as a problem, or as unknown.
  - Audit - With ``plainkube_storage``, ``audit_workloads.yml`` no longer fails because of the provisioner's readiness probe.
  - Metrics - ``explain_host.yml`` no longer reports a missing node exporter that you have turned off.
  - Preflight - A service of the cluster that is just restarting no longer counts as an unknown process on its port.
  - Output - Runs without edge hosts no longer warn about a host pattern that does not match.
  - Firewall - ``describe_cluster.yml`` lists the ports of each host according to its own variables. It left out those of the edge.
  - >-
    NetworkPolicies - Turning them off also removes their rules for IPv6. In an IPv4 cluster without policies, the next run restarts the unit
    of the pod network once.
