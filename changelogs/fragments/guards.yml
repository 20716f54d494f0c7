---
security_fixes:
  - >-
    Evidence could contain the Secrets of finished Jobs and of init containers and, with ``evidence_application_logs=false``, the URLs of
    requests. Change the secrets in archives that you have passed on.
  - >-
    A tenant's deployer could evict CoreDNS and run pods on control-plane hosts. Run ``apply_quotas.yml``, and set ``quota_confinement`` to
    ``deny`` if it warns. Each namespace of a tenant now gets the label ``plainkube.io/tenant``.
  - >-
    The host firewall let clients reach internal Services on the ports of the ingress, and did not notice changes to its rules. Add clients
    that route to the addresses of Services on purpose to ``host_firewall_pod_clients``.
  - >-
    Hardening did not reach existing network interfaces, and ``AllowGroups`` in ``sshd_config.d`` added to ``host_hardening_ssh_groups``.
    Such lines are now commented out, and ``verify_cluster.yml`` fails if a control does not hold.
bugfixes:
  - >-
    A Service of the type LoadBalancer without node ports got an address that nothing served, and no condition that said so.
  - >-
    Accounts with only a key that were created after hardening were locked out a year later, and users in ``cron.allow`` were refused.
    Without ``plainkube_hardening``, run ``harden_hosts.yml`` again to repair both.
  - >-
    Values of Ansible Vault in receivers, routes and rules of the monitoring were deployed as their ciphertext.
  - >-
    An input that cannot be rendered, or that YAML has turned into another number or a time, now stops the run before any change. So do a
    doubled OpenID prefix, a network such as ``198.51.100.7/2``, and a ``local_storage_directory`` that overlaps with a directory of the
    cluster.
  - >-
    Exported rules fired for other clusters and for components that are off, and exported inhibitions held back alerts of others. Export
    them again for each cluster, and give your blackbox jobs the label ``cluster``.
  - >-
    The logs of containers stalled, and were then lost, on nodes where pods end every few seconds.
  - >-
    ``local_storage_reclaim_policy`` can be changed, and ``Retain`` also applies to existing volumes.
  - >-
    The host firewall admits the probes of monitoring hosts, and the ports that sshd really uses.
  - >-
    An ansible-core before 2.19.1 is refused with one sentence. Old role names take role parameters again.
  - >-
    The audit's rule ``capabilities-added`` ignores the capabilities that a container has by default.
  - >-
    The last smoke test of an upgrade could fail in a cluster with a single control-plane host.
minor_changes:
  - >-
    ``true`` and ``false`` work as INI files and ``-e`` give them, also without the callback ``answers``.
  - >-
    New alerts cover the units of all components and lost logs. ``kube_monitoring_heartbeat_url`` tells an outside service that monitoring
    works, and procedures silence the alerts of their host.
  - >-
    Profiles of tenants have ``allow_from`` and ``allow_to``. OpenID providers have nested claims for groups and ``user_cluster_roles``.
    ``grant_access_end`` takes several names.
