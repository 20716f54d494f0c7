---
security_fixes:
  - >-
    Applications - A number without quotes in a Secret's manifest was printed in the error message.
  - >-
    AWX - Scheduled jobs and other workflows used a commit whose approval was pending or denied. The setup could write a secret into a
    credential of the same name that belonged to a user.
  - >-
    Backups - The private key of an SFTP repository stayed on the etcd hosts after a change to another kind of repository.
  - >-
    Evidence - Archives could contain the Secrets of finished Jobs and of init containers and, with ``evidence_application_logs=false``, the
    URLs of requests.
  - >-
    Firewall - The host firewall let clients reach internal Services on the ports of the ingress, and did not notice changes to its rules.
  - >-
    Hardening - It did not reach existing network interfaces, and ``AllowGroups`` in ``sshd_config.d`` added to
    ``host_hardening_ssh_groups``. Such lines are now commented out, and ``verify_cluster.yml`` fails if a control does not hold.
  - >-
    Tenants - A tenant's deployer could evict CoreDNS and run pods on control-plane hosts. Each namespace of a tenant now gets the label
    ``plainkube.io/tenant``.
bugfixes:
  - >-
    Applications - Data could be lost: the objects of a manifest were deleted if its file was empty or had moved, and so were volume claims
    that a removed object owned indirectly. An operator was deleted before it had finalized its custom resources.
  - >-
    Applications - Manifests with empty keys, repeated variables or ports, or a ``uid`` were refused, and a wrong field was reported as an
    outage of the API. Fields that others had added stayed in force, and two applications erased each other's labels on a namespace.
  - >-
    Applications - One could not be corrected while its own webhook was down, its StatefulSet was stuck, or its old Service had the node
    port. A run waited in vain for the strategy ``OnDelete``, a partition, and pods that Pod Security refuses.
  - >-
    Audits - The audit of workloads failed because of the smoke test and the storage provisioner, and ``capabilities-added`` reported
    default capabilities. The audit of Ingresses was slow with many paths on one host.
  - >-
    Certificates - A cluster whose CA had expired could not be repaired. ``site.yml`` now `renews that CA
    <docs/certificates.md#a-ca-has-expired>`__. ``list_certificates.yml`` failed with a log server that has no certificates of its own.
  - >-
    Distributions - A run failed while a cloud image updated its package lists. Log shipping could not start under Ubuntu's AppArmor
    profile. HAProxy 3.3 and newer refused the configurations of the API proxy and the edge.
  - >-
    DNS - On a host without name servers, the node-local cache becomes ready and answers the names in
    ``plainkube_dns_hosts``.
  - >-
    Edge - A Traefik that had just started got requests before it knew its routes, and answered them with 404.
    With the pool's HAProxy stopped, a host kept the addresses of Services, and other listeners answered for them. A Service without
    node ports got an address that nothing served. The removal of the second last host interrupted the shared address. On a very
    busy host, the check of HAProxy timed out although HAProxy worked.
  - >-
    etcd - ``migrate_etcd.yml`` reported that nothing prevents the migration although the first member had no ``openssl``.
  - >-
    etcd - An ``etcd_quota_bytes`` below the size of the database was applied to all members, and made every write fail.
  - >-
    Evidence - In a play of your own, the role ``evidence`` failed before it wrote the archive.
  - >-
    Firewall - It closed the ports of a DNS cache or a keepalived that still ran, and ignored the probes of monitoring hosts and the real
    ports of sshd. ``describe_cluster.yml`` left out the ports of the edge, and ``explain_host.yml`` misjudged those of some options.
  - >-
    Hardening - Accounts with only a key that were created afterwards were locked out a year later, and users in ``cron.allow`` were
    refused. The hardening failed on hosts without ``openssl``, and on those whose sshd is started by ``ssh.socket``.
  - >-
    Hosts - For a quarter of an hour after the removal of a host without power, ``site.yml`` and the restore refused to run. A restore
    brought back the Nodes of removed hosts. Preflight took a restarting service for an unknown process, and the controller could choose an
    API server that was not ready.
  - >-
    Inputs - These now stop the run before any change: a value that cannot be rendered or that YAML has turned into another number or a
    time, a doubled OpenID prefix, a network such as ``198.51.100.7/2``, a ``local_storage_directory`` that overlaps with a directory of the
    cluster, and an ansible-core before 2.19.1. Old role names take role parameters again.
  - >-
    Installation - ``make cluster`` and ``make test`` uninstalled Docker if it came from Docker's own repository. ``make cluster`` needed Go
    even with Internet access, and ``tools/artifacts fill --all`` ended in a traceback.
  - >-
    Keys - A rotation failed with a separate monitoring host, restarted the workloads of ``plainkube_applications``, and never ended if a
    namespace with a Secret had been deleted by force. During a rotation, the removal and the reset took control-plane hosts for those of
    another cluster, and a restore did not restart CoreDNS.
  - >-
    Logs - The logs of containers stalled, and were then lost, on nodes where pods end every few seconds. The queue can now exceed
    ``log_shipping_queue_mib`` by 128 MiB.
  - >-
    Monitoring - Values of Ansible Vault were deployed as their ciphertext. Exported rules fired for other clusters and for components that
    are off, and exported inhibitions held back the alerts of others.
  - >-
    Networking - With your own pod network, every run failed once its installer had replaced a plugin in ``/opt/cni/bin``. The default
    network failed late if nodes had a router between them. Turning NetworkPolicies off left their rules for IPv6.
  - >-
    Nodes - If a node was NotReady twice within half a minute, ``explain_node.yml`` could give the first cause for the second time.
  - >-
    Procedures - A drain could evict the last pod of a workload whose new pods were refused, never ended with a pod that tolerates all
    taints, did not wait for volumes, and failed at the storage provisioner's helper. If a host stopped answering during its turn, the run
    went on to drain the next one.
  - >-
    Restore - If a backup could not be found, fetched or copied, the last message blamed a missing temporary file. It now gives the cause.
    It also names a member that does not start.
  - >-
    Runs - If systemd restarted a crashed service during a run, the run could report a change that it had not made.
  - >-
    Storage - ``local_storage_reclaim_policy`` could not be changed. ``Retain`` now also applies to existing volumes.
  - >-
    Twin - ``site.yml`` on an activated twin deleted the recovered applications that its inventory did not list. A twin lacked all objects
    of a kind if one was stored in an old version, could repeat finished restores, gave operators empty claims that were marked as filled,
    and started the pods behind webhooks too late.
  - >-
    Upgrades - A paused upgrade was not held with ``--limit``, or if it was to a patch release, and other procedures could change the
    version of etcd. The plan passed settings that the new API server refuses. ``upgrade_roll_back`` reported success after a finished
    upgrade, and the last smoke test could fail with a single control-plane host.
