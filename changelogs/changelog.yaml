---
ancestor: null
releases:
  1.2.0:
    changes:
      bugfixes:
        - Alerts - Workload alerts no longer fire for pods and namespaces that are
          being deleted.
        - Applications - A key that you remove from a Secret's ``stringData`` now
          leaves the Secret. What a chart's hook sets with kubectl is no longer reverted.
        - 'Applications - A release can be upgraded and removed after the API has
          stopped serving a version in its manifest. Ctrl-C stops Helm too, and ``rollback:
          true`` also takes effect after an interruption. Your own Helm configuration
          no longer breaks a download.'
        - 'Applications - A run took the objects of another Helm release, Argo CD
          or Flux, and later deleted them. It now refuses to take them unless you
          set ``take_over: true``, and does not delete them. For those that it has
          already taken, it warns.'
        - Applications - An object that moved to a later chart was deleted first,
          and an older CRD in a chart's ``crds/`` replaced a newer one.
        - Applications - Going back after a failed upgrade left its settings in force.
          If that has happened to you, the release's next revision removes them.
        - Applications - Installation hooks ran on an application that was already
          in use, and replaced its keys and claims. They are now skipped, and a hook
          that would delete an existing claim or namespace is refused.
        - Applications - The wait for a DaemonSet whose selector has ``matchExpressions``
          could end early while a node was down.
        - Audits - ``update-stops-service`` finds a DaemonSet whose ``maxUnavailable``
          is a percentage that rounds up to all its pods.
        - 'Availability - A sick etcd member no longer makes the proxies close working
          connections to the API servers, which failed writes for up to 16 s. Each
          API server prefers the member on its own host, and a busy server has more
          time for a check. The API servers restart one at a time for this change:
          `a host is sick <docs/troubleshooting.md#a-host-is-sick>`__.'
        - Certificates - While ``site.yml`` renewed an expired CA, the nodes counted
          as not ready, so their pods lost their traffic and could be evicted. The
          nodes now stay ready.
        - 'Certificates - ``site.yml`` renews certificates and CAs that are not valid
          yet, as a run with wrong clocks leaves them. A renewed CA keeps its start
          of validity. The list of certificates (with the state ``FUTURE``), ``explain_host.yml``,
          the evidence, the audit of Ingresses and the alert ``CertificateNotValidYet``
          report them: `certificates <docs/certificates.md>`__.'
        - Command line - Release 1.1.0 refused correct commands whose extra variables
          only resemble an input, such as ``http_proxy``, or ``cluster_name`` for
          an INI inventory. These run again, at most with a warning. Words of ``-e``
          that Ansible drops also only warn, unless the run would destroy or interrupt
          more without them.
        - 'Command line - ``reset.yml -e host=worker-2`` reset all hosts. A playbook
          that destroys or interrupts now refuses an extra variable that was meant
          to choose its hosts, narrow its work or make it a dry run, and names the
          right word, such as ``--limit``: `mistakes in extra variables <docs/inventory.md#mistakes-in-extra-variables>`__.'
        - 'Custom resources - The proxy to etcd limited a cluster to about 1,930 served
          versions of CRDs. It now allows a third of ``control_plane_open_files``,
          which is about 21,000. New alerts warn about this limit, the connections
          of all other proxies, open files, the table of tracked connections and a
          pool without free addresses: `limits <docs/sizing.md#limits>`__.'
        - DNS - Pods lost all outside names when the name servers in a host's resolver
          file changed. The new unit ``plainkube-name-servers`` follows that file,
          and verification checks that outside names are answered.
        - Downloads - A run asks a publisher for a checksum once, instead of once
          for each host and task. With ``flannel``, larger clusters exhausted the
          rate limit of GitHub.
        - Downloads - Preflight no longer fails on a host that still lacks ``ca-certificates``.
          A download that fails after a redirect names the host to which it was sent.
        - 'Drains - A PodDisruptionBudget only refuses a drain if the API refuses
          a dry run of the eviction. A pod that is not ready was refused despite ``unhealthyPodEvictionPolicy:
          AlwaysAllow``, and the evidence reported its budget.'
        - Drains - The time for a drain's rounds and for the plans of upgrades and
          maintenance no longer grows with the square of pods and hosts.
        - Drains - The time to choose the next pods no longer grows with the square
          of a workload's size.
        - Dry runs - ``--check`` did not announce the restarts that a new CA or a
          change of kube-router's network causes on nodes.
        - Explain - ``explain_service.yml`` no longer calls the routes of your own
          pod network a problem.
        - Hosts - A host that was missing from the inventory was taken out of the
          other hosts' firewalls and peers, and then took every shared address. It
          now stays a peer until you remove it, and a key rotation refuses to cut
          it off.
        - Hosts - A node that was renamed in the inventory dropped out of the cluster.
          The run now stops before it changes anything.
        - If a drain failed in an upgrade with batches of several nodes, only the
          first node of the batch took its shared addresses back. Now all do.
        - Ingress - If another controller has the IngressClass of an instance, the
          run asks for another ``class``. It advised deleting that one.
        - Ingress - ``site.yml`` replaced the pod of the last working ingress host
          while the other hosts were out of service. It now stops before that, unless
          ``plainkube_accept_risks`` has ``ingress``. An instance with only one host
          is updated as before.
        - Ingress audit - The corrections for F5's NGINX were wrong for ``rewrite-target``,
          ``proxy-buffering`` and rate limits. None is offered any more for a value
          that the controller refuses.
        - Inventory - An abbreviated key, such as ``repo``, is answered with the right
          name instead of the advice to remove it. Braces that are meant for Helm
          give one error, which names their place and ``!unsafe``. Variables of other
          installers, such as Kubespray's ``kube_version``, cause a warning.
        - 'Load balancer - After the pool was off for a run, was changed and changed
          back, or moved from nodes to edge hosts, Services could get each other''s
          addresses. Each one now gets its own back: `former addresses <docs/shared-addresses.md#former-addresses>`__.'
        - Load balancer - The time to assign addresses no longer grows with the cube
          of their number.
        - LoadBalancer Services - If your own pod network maps host ports with iptables,
          as Calico does, the ingress controller no longer answers in place of a Service
          on port 80 or 443.
        - Maintenance - After an update of HAProxy or its libraries, an API server
          ends its requests and restarts together with its proxy to etcd. The proxy's
          restart failed writes.
        - Maintenance - Former workers of HAProxy that still ran a replaced program
          were overlooked.
        - Maintenance - Maintenance and upgrades interrupted the last working ingress
          host if the dead one had lost its pod or its Node. They also interrupted
          the last working worker if a cloud or Cilium had tainted the dead one. They
          now refuse both.
        - NGINX - A host now gives up the shared address and leaves the edge before
          its pod stops, and when NGINX hangs. The update replaces the pods. The old
          ones cannot announce their end, so this one rollout still loses requests.
        - NGINX - One faulty Ingress, or one for a headless Service, stopped all others.
          ``ingress_nginx_config_safety`` is now on, which slows down the start with
          hundreds of Ingresses. ``ingress_nginx_cluster_ip`` is off, and the run
          removes the annotations that it has written.
        - 'NGINX - POSTs no longer get 502 from a pod that closes its connections.
          Server-sent events and uploads are no longer buffered. Snippets in ``ingress_nginx_config``
          are added to those of the role instead of replacing them: `NGINX <docs/ingress-nginx.md>`__.'
        - Nodes - A node whose host name had changed was lost at its next boot, and
          the addresses and host ports of its former pods stayed reserved if containerd's
          directory was emptied.
        - Nodes - containerd, the API servers and the monitoring services did not
          learn of new CAs that the system trusts, nor flannel and kube-router of
          a new MTU.
        - Playbooks - A playbook that imported ours for two clusters gave the first
          cluster the CAs of the second. The second import now stops.
        - 'Pod network - A run warns about ``plainkube_ingress_address`` without kube-proxy:
          Cilium does not serve that address.'
        - 'Pod network - The recipe for Cilium turns the node-local DNS cache off,
          because pods with limited egress waited 40 s for each name. It also sets
          ``rollOutCiliumPods``. Do the same in your inventory: `pod network <docs/network.md>`__.'
        - Pod network - The smoke test respects an MTU on a pod's route, which Cilium
          sets. With it, ``site.yml`` failed on two or more nodes.
        - Preflight - A path MTU that the kernel had cached for a Service address
          was refused as a route that overlaps the Service network.
        - 'Preflight - A run without root stops with the advice to set ``ansible_become:
          true``. It used to blame read-only sysctls.'
        - Removal - ``remove_node.yml`` follows the whole node affinity of a PersistentVolume.
          It refused volumes that another node can mount. It missed those that select
          their node by a label other than its name, and those whose nodes are all
          removed together.
        - Reset - With your own pod network, ``reset.yml`` and the next preflight
          say how to remove what it has left on the hosts.
        - 'Restore - If a backup was older than the pods of the ingress, all hosts
          replaced them at once, and after a key rotation they started with the former
          CA. Ingress hosts now take turns, and the dry run names the pods that stop:
          `restore <docs/restore.md>`__.'
        - 'Shared addresses - With a large pool, hosts that were off made all addresses
          flap, and some had two holders. Nodes now keep fewer packets for a neighbour
          that does not answer. The addresses after the pool''s first 16 are spread
          over the nodes, so the update moves most of these once, which breaks their
          open connections: `shared addresses <docs/shared-addresses.md>`__.'
        - Twin - A refresh also names workloads that would not come up because of
          their node affinity, or the taints of the twin's nodes.
        - Verification - After the restore of a backup from release 0.3, the smoke
          test could fail because of a namespace that was being deleted. It now waits
          for it.
        - Verification - If no ingress host had answered, the smoke test said that
          no ingress controller serves all namespaces.
        - Webhooks - An admission webhook whose pods were down kept ``site.yml`` from
          repairing the nodes, because unchanged RBAC rules were applied again.
        - 'etcd - If all etcd hosts were reinstalled, ``site.yml`` founded an empty
          cluster, and the other nodes stopped their pods. It now stops and names
          the restore: `restore <docs/restore.md#all-etcd-hosts-are-lost>`__.'
        - 'etcd - ``defragment_etcd.yml`` left a full database read-only after its
          objects were deleted, and succeeded. During the alarm NOSPACE, it now drops
          old revisions first (``compact_if_full`` of ``etcd_defragment``), defragments
          every member, and fails if writes are still refused: `etcd <docs/etcd.md>`__.'
        - 'kube-proxy - ``kube_proxy_mode: iptables`` installs iptables, also where
          nothing enforces NetworkPolicies.'
        - 'kube-proxy - ``plainkube_kube_proxy: false`` removed it from all nodes,
          even if nothing else served Services. A run now tries one node first, and
          keeps kube-proxy if Services fail there.'
      known_issues:
        - Backups - Backups in format 1, which have no tag ``format=``, only record
          etcd's cluster ID, and every restore changes that. If they have several
          IDs, a restore of ``newest`` or of a time treats them as one cluster only
          if they follow each other in time and revision, and have the same namespace
          ``kube-system``. To check that, each etcd host downloads the newest backup
          of each ID, also with ``--check``. Otherwise the run asks you to choose
          a backup by its ID.
        - Runs - Releases up to 1.1.0 do not check whether a newer release has changed
          the cluster. Upgrade the collection on all controllers, and in AWX.
      major_changes:
        - 'Deletion protection - With ``plainkube_deletion_protection: true``, a run
          stops if it would remove something only because no source sets its variable
          any more. ``make inventory``, the samples and the job templates of the AWX
          setup turn it on. Without it, the run names each such removal, and hosts
          keep a copy of their former settings: `options <docs/options.md#deletion-protection>`__.'
        - 'Record - A cluster keeps a record of its last successful run, and ``site.yml``
          and the procedures compare the inventory with it. Existing clusters get
          it with the next ``site.yml``, which restarts nothing for it: `how it works
          <docs/how-it-works.md#the-clusters-record>`__.'
      minor_changes:
        - API servers - All nodes together check a healthy API server at most 50 times
          a second. For each 100 nodes beyond the first 100, the defaults of ``api_proxy_check_interval``
          and ``control_plane_shutdown_delay`` grow by two seconds. Nodes then notice
          a sick server later, and the API servers restart one at a time when the
          cluster passes such a size. If you have set the delay in such a cluster,
          keep it longer than the interval.
        - Applications - Charts have the keys ``ca_file``, ``plain_http``, ``skip_crds``
          and ``skip_hooks``. ``repository`` can begin with ``oci://``, and ``chart``
          can be the URL of an archive. A dry run shows the chart's version and the
          hooks that would run.
        - 'Applications - With ``unmanaged: true``, an application leaves the inventory
          without being uninstalled, for example to Argo CD or Flux. A recipe installs
          Flux: `applications <docs/applications.md>`__.'
        - 'Documentation - One table lists all playbooks, with their purpose, their
          inputs and what they change: `playbooks <docs/playbooks.md>`__.'
        - Documentation - The manual is shorter. `Restore <docs/restore.md>`__ has
          all procedures for lost etcd members and hosts, `shared addresses <docs/shared-addresses.md>`__
          covers Services of the type LoadBalancer, and `releases <docs/releases.md>`__
          the stored formats.
        - Documentation - `Five steps <docs/install.md>`__ lead from the installation
          of the collection to a cluster, without a checkout. The changelog of 1.1.0
          now lists its required actions as breaking changes.
        - Documentation - ``ansible-doc`` names the successors of the old roles ``audit``,
          ``dns_cache`` and ``tenancy``.
        - Hosts - ``host_extra_packages`` installs further packages. The `recipe for
          Calico <docs/network.md>`__ uses it for iptables, without which no pod with
          a host port starts.
        - Idle hosts - The log reader lists the directories of pods, and ``plainkube-node-pool``
          reads the packet rules, only after a change.
        - Messages - If a node does not become ready with your own pod network, the
          run names the pods that wait, with the reason. The API's shared address
          already answers at that point.
        - Messages - If a run gives up waiting for a pod, it quotes the pod's last
          warning, such as an image that cannot be pulled.
        - Messages - Messages and alerts give the full name of a playbook, such as
          ``plainkube.cluster.verify_cluster``, which also works without a checkout.
        - 'Nodes - In ``site.yml`` and in a key rotation, all services of a node change
          in one turn, and are rolled back together. Each role still works alone:
          `how it works <docs/how-it-works.md#rolling-restarts>`__.'
        - Nodes - The first run restarts each kubelet, kube-router and flanneld once,
          host by host. Containers keep running.
        - 'Output - A run from the checkout only shows changes, messages, long tasks
          and errors, and each error once. ``-v`` shows every task. If a script reads
          the lines of tasks, or the recap of more than eight hosts, set ``ANSIBLE_STDOUT_CALLBACK=default``
          for it. In your own project, select the callback ``plainkube.cluster.quiet``:
          `output <docs/configuration.md#read-the-output>`__.'
        - Output - The summaries of a run and of ``make cluster`` no longer name components
          that are not installed, and wrap long lines. The smoke test has one report
          for all nodes.
        - Preflight - A first installation stops before any change if no package source
          offers a package that it needs.
        - Preflight - A new node tries the registries of its first images, also in
          a dry run. A warning names the host that it cannot reach.
        - 'RHEL family - Metrics use EPEL''s present package ``node-exporter``. Units
          start the collection''s programs in a way that SELinux''s policy accepts.
          Shared addresses cannot work while it is enforcing, so preflight refuses
          such a first installation. With a policy of your own, set ``preflight_allow_selinux``:
          `distributions <docs/distributions.md>`__. The family is still untested.'
        - 'Repairs - ``site.yml`` restarts a service that has the right files but
          keeps failing its health check, such as a kubelet whose Node was deleted.
          After any restart, it runs the smoke test: `how it works <docs/how-it-works.md#when-a-process-restarts>`__.'
        - 'Shared addresses - keepalived no longer starts Python for each check, which
          took much of an idle host''s processor time. It asks the new unit ``plainkube-address-check``,
          or ``plainkube-edge-check`` on edge hosts. While that unit is stopped or
          hangs, its host leaves the addresses to others. The update moves no address:
          `shared addresses <docs/shared-addresses.md>`__.'
        - Speed - Quotas, audits, guard rails and the smoke test no longer start another
          Python on the controller.
        - 'Speed - The controller compiles the collection''s templates once for a
          run, and checks a host''s health in the call that reads it. New nodes fetch
          their programs and images while the control plane comes up: `performance
          <docs/performance.md>`__.'
      release_summary: "A run now notices more of what can go wrong. A cluster remembers\
        \ its last successful run, so a mistake in the inventory no longer\nremoves\
        \ something silently. ``site.yml`` repairs services that have the right files\
        \ but do not work. Runs print less, and the manual\nis shorter and written\
        \ for the installed collection.\n\n**To upgrade** a cluster of version 1.1.0,\
        \ run ``site.yml``. You do not have to change your inventory. One host at\
        \ a time, the run\nrestarts the API servers, the kubelets and the services\
        \ of the pod network, and reloads the proxies. Your containers keep running,\
        \ and\nKubernetes is not upgraded.\n\nIn two cases, the clients of your applications\
        \ can notice the run:\n\n- With NGINX, it replaces the controller's pods,\
        \ and this one rollout loses requests.\n- If a pool for LoadBalancer Services\
        \ has more than 16 addresses, most of the further ones move once, which breaks\
        \ their open\n  connections.\n\nWe recommend setting ``plainkube_deletion_protection:\
        \ true`` afterwards. Also read the security fixes: three of them ask you to\
        \ check\nwhat an earlier release may have exposed.\n"
      security_fixes:
        - 'Evidence - A known secret stayed in the archive if a program had escaped
          it in another way than Python does, as Go programs write ``\u0026`` for
          ``&``. It is now removed in the escapes of JSON, URLs, Go, YAML, systemd,
          shells, HTML and XML, also from the messages of restic. If you have passed
          on an archive, search it for passwords that have punctuation: `evidence
          <docs/evidence.md>`__.'
        - Ingress audit - The correction of ``force-ssl-redirect`` for F5's NGINX
          served plain HTTP, and is withdrawn. If you have applied it, give that Ingress
          ``spec.tls``.
        - NetworkPolicies - After a node's address had changed, no policy was enforced
          for its pods until kube-router restarted, and ``site.yml`` succeeded. The
          next run repairs this, and verification checks it on every node.
        - 'State directory - A copied inventory with the same cluster name gave a
          second cluster the keys of the first, and pointed the first one''s ``admin.conf``
          to it. Such a run now stops. If two of your clusters were created in this
          way, rotate the keys of one: `state directory <docs/state.md#the-keys-in--belong-to-a-cluster>`__.'
    fragments:
      - addresses-after-a-failed-drain.yml
      - cheaper-runs.yml
      - cluster-record.yml
      - component-hooks.yml
      - extra-variables.yml
      - failover.yml
      - first-installation.yml
      - former-addresses-and-last-hosts.yml
      - full-etcd.yml
      - generated-table.yml
      - idle-hosts.yml
      - manual.yml
      - nginx.yml
      - not-valid-yet.yml
      - private-names.yml
      - quiet-output.yml
      - running-applications.yml
      - summary.yml
      - surroundings.yml
      - whole-rules.yml
    plugins:
      callback:
        - description: Show only changes, messages, long tasks and errors
          name: quiet
          namespace: null
    release_date: '2027-01-05'
  1.1.0:
    changes:
      breaking_changes:
        - AWX - Launches through the API must give ``rotate_keys_only`` as a list.
          Run ``configure_awx.yml`` again, and let approvers read the new template
          "plan a change".
        - Applications - A run refuses files without objects in ``manifests``, and
          duplicate keys in values files. Remove them.
        - Applications - A run removes the fields that kubectl or Helm have added
          to the objects of your applications, which can restart pods. Add those that
          should stay to your manifests.
        - Applications - Charts need Helm 3.17 or newer on the controller. For AWX,
          build the execution environment again.
        - Evidence - Earlier archives can contain the Secrets of Jobs and init containers.
          If you have passed one on, change these Secrets.
        - Firewall - Clients no longer reach the internal addresses of Services through
          the host firewall. Add those that should to ``host_firewall_pod_clients``.
        - Hardening - Hosts that you have hardened without ``plainkube_hardening``
          get the corrected controls only when you run ``harden_hosts.yml`` again.
        - Hardening - ``AllowGroups`` in ``sshd_config.d`` no longer adds to ``host_hardening_ssh_groups``.
          Add its groups to that variable, or their members cannot log in.
        - 'Installation - ``site.yml`` stops if a firewall blocks the ports of a new
          host. If a later step of yours opens them, set ``preflight_try_network:
          false``.'
        - Monitoring - Exported alerting rules only see series with the label ``cluster``.
          Export them again for each cluster, and give your blackbox jobs that label.
        - 'Monitoring - If you turned monitoring off under 1.0.0, nothing in the cluster
          tells that the monitoring host was its own, so no run clears it or warns
          about it. Run ``site.yml`` once with ``plainkube_remove_kept: [prometheus]``.'
        - Nodes - Files in ``/etc/containerd/conf.d`` now apply. Remove those that
          must not.
        - Packaging - ``ansible-galaxy collection build`` can pack files that you
          have added to the checkout. Build the tarball with ``make collection``.
        - Tenants - Their pods can use system priorities and control-plane hosts until
          you run ``apply_quotas.yml``. If it warns, correct these pods and set ``quota_confinement``
          to ``deny``.
      bugfixes:
        - 'Applications - Data could be lost: the objects of a manifest were deleted
          if its file was empty or had moved, and so were volume claims that a removed
          object owned indirectly. An operator was deleted before it had finalized
          its custom resources.'
        - Applications - Manifests with empty keys, repeated variables or ports, or
          a ``uid`` were refused, and a wrong field was reported as an outage of the
          API. Fields that others had added stayed in force, and two applications
          erased each other's labels on a namespace.
        - Applications - One could not be corrected while its own webhook was down,
          its StatefulSet was stuck, or its old Service had the node port. A run waited
          in vain for the strategy ``OnDelete``, a partition, and pods that Pod Security
          refuses.
        - Audits - The audit of workloads failed because of the smoke test and the
          storage provisioner, and ``capabilities-added`` reported default capabilities.
          The audit of Ingresses was slow with many paths on one host.
        - Certificates - A cluster whose CA had expired could not be repaired. ``site.yml``
          now `renews that CA <docs/certificates.md#a-ca-has-expired>`__. ``list_certificates.yml``
          failed with a log server that has no certificates of its own.
        - DNS - On a host without name servers, the node-local cache becomes ready
          and answers the names in ``plainkube_dns_hosts``.
        - Distributions - A run failed while a cloud image updated its package lists.
          Log shipping could not start under Ubuntu's AppArmor profile. HAProxy 3.3
          and newer refused the configurations of the API proxy and the edge.
        - Edge - A Traefik that had just started got requests before it knew its routes,
          and answered them with 404. With the pool's HAProxy stopped, a host kept
          the addresses of Services, and other listeners answered for them. A Service
          without node ports got an address that nothing served. The removal of the
          second last host interrupted the shared address. On a very busy host, the
          check of HAProxy timed out although HAProxy worked.
        - Evidence - In a play of your own, the role ``evidence`` failed before it
          wrote the archive.
        - Firewall - It closed the ports of a DNS cache or a keepalived that still
          ran, and ignored the probes of monitoring hosts and the real ports of sshd.
          ``describe_cluster.yml`` left out the ports of the edge, and ``explain_host.yml``
          misjudged those of some options.
        - Hardening - Accounts with only a key that were created afterwards were locked
          out a year later, and users in ``cron.allow`` were refused. The hardening
          failed on hosts without ``openssl``, and on those whose sshd is started
          by ``ssh.socket``.
        - Hosts - For a quarter of an hour after the removal of a host without power,
          ``site.yml`` and the restore refused to run. A restore brought back the
          Nodes of removed hosts. Preflight took a restarting service for an unknown
          process, and the controller could choose an API server that was not ready.
        - 'Inputs - These now stop the run before any change: a value that cannot
          be rendered or that YAML has turned into another number or a time, a doubled
          OpenID prefix, a network such as ``198.51.100.7/2``, a ``local_storage_directory``
          that overlaps with a directory of the cluster, and an ansible-core before
          2.19.1. Old role names take role parameters again.'
        - Installation - ``make cluster`` and ``make test`` uninstalled Docker if
          it came from Docker's own repository. ``make cluster`` needed Go even with
          Internet access, and ``tools/artifacts fill --all`` ended in a traceback.
        - Keys - A rotation failed with a separate monitoring host, restarted the
          workloads of ``plainkube_applications``, and never ended if a namespace
          with a Secret had been deleted by force. During a rotation, the removal
          and the reset took control-plane hosts for those of another cluster, and
          a restore did not restart CoreDNS.
        - Logs - The logs of containers stalled, and were then lost, on nodes where
          pods end every few seconds. The queue can now exceed ``log_shipping_queue_mib``
          by 128 MiB.
        - Monitoring - Values of Ansible Vault were deployed as their ciphertext.
          Exported rules fired for other clusters and for components that are off,
          and exported inhibitions held back the alerts of others.
        - Networking - With your own pod network, every run failed once its installer
          had replaced a plugin in ``/opt/cni/bin``. The default network failed late
          if nodes had a router between them. Turning NetworkPolicies off left their
          rules for IPv6.
        - Nodes - If a node was NotReady twice within half a minute, ``explain_node.yml``
          could give the first cause for the second time.
        - Procedures - A drain could evict the last pod of a workload whose new pods
          were refused, never ended with a pod that tolerates all taints, did not
          wait for volumes, and failed at the storage provisioner's helper. If a host
          stopped answering during its turn, the run went on to drain the next one.
        - Restore - If a backup could not be found, fetched or copied, the last message
          blamed a missing temporary file. It now gives the cause. It also names a
          member that does not start.
        - Runs - If systemd restarted a crashed service during a run, the run could
          report a change that it had not made.
        - Storage - ``local_storage_reclaim_policy`` could not be changed. ``Retain``
          now also applies to existing volumes.
        - Twin - ``site.yml`` on an activated twin deleted the recovered applications
          that its inventory did not list. A twin lacked all objects of a kind if
          one was stored in an old version, could repeat finished restores, gave operators
          empty claims that were marked as filled, and started the pods behind webhooks
          too late.
        - Upgrades - A paused upgrade was not held with ``--limit``, or if it was
          to a patch release, and other procedures could change the version of etcd.
          The plan passed settings that the new API server refuses. ``upgrade_roll_back``
          reported success after a finished upgrade, and the last smoke test could
          fail with a single control-plane host.
        - etcd - An ``etcd_quota_bytes`` below the size of the database was applied
          to all members, and made every write fail.
        - etcd - ``migrate_etcd.yml`` reported that nothing prevents the migration
          although the first member had no ``openssl``.
      known_issues:
        - 'Edge - If you turned ``plainkube_edge_address`` off under 1.0.0 or earlier,
          keepalived still runs, because clients may still use the address. Point
          them at another one, and then run ``site.yml`` once with ``plainkube_remove_kept:
          [keepalived]``.'
      major_changes:
        - 'Applications - Charts are installed as Helm releases, with hooks, ``lookup``
          and generated passwords. A chart that the cluster already has stays rendered
          until you set ``helm_release``. The keys ``rollback``, ``username``, ``password``,
          ``pod_security`` and ``early`` are new: `applications <docs/applications.md>`__.'
        - 'Availability - A frozen or half-connected host costs seconds. API servers
          reach etcd through an HAProxy on their own host (``plainkube-etcd-proxy``,
          port 2378 on loopback), and all proxies close their connections to a peer
          that no longer answers. Traefik tries another pod after 1 s instead of 5
          s, and NGINX after 2 s instead of 60 s: `sick hosts <docs/troubleshooting.md#a-host-is-sick>`__.'
        - 'Networking - Three hosts are enough for addresses that survive the loss
          of one. ``plainkube_api_address`` and ``plainkube_ingress_address`` move
          between nodes. Without edge hosts, nodes also serve ``plainkube_load_balancer_addresses``,
          with TCP and UDP: `shared addresses <docs/shared-addresses.md>`__.'
        - 'Options - If you turn an option off, the next run removes its services,
          files, certificates and API objects, closes its ports, and keeps your data.
          The DNS cache, the storage provisioner and a keepalived of an earlier release
          run on, with a warning, until you name them in ``plainkube_remove_kept``:
          `options <docs/options.md>`__.'
        - 'Procedures - Upgrades, maintenance and removals refuse to interrupt the
          last working worker, ingress host or edge host. After each host, they wait
          until a new pod starts and every workload has its ready pods again. ``plainkube_accept_risks``
          overrules them: `hosts <docs/hosts.md#before-and-after-each-host>`__.'
      minor_changes:
        - AWX - Templates offer a limit and a dry run, and surveys show defaults.
          Jobs have Helm and kubectl, warn about files that they lose, and leave the
          archive of evidence on a control-plane host. The setup has ``awx_setup_update_secrets``
          and ``awx_setup_update_project``, stays within its organization, and fails
          if the inventory cannot be imported.
        - Access - Profiles of tenants have ``allow_from`` and ``allow_to``. OpenID
          providers have nested claims for groups and ``user_cluster_roles``. ``grant_access_end``
          takes several names.
        - Command line - ``true`` and ``false`` work as INI files and ``-e`` give
          them. Playbooks refuse words of ``-e`` that Ansible would drop, and a near
          miss of one of their inputs. ``-e upgrade_rollback=true`` used to go forward.
        - 'Distributions - The hardening accepts Ubuntu and the RHEL family, without
          a claim about their benchmarks. needrestart and NetworkManager are told
          to leave the cluster alone. Preflight names packages that are too old, and
          accepts one that provides a required name: `distributions <docs/distributions.md>`__.'
        - Drills - ``etcd-leader-frozen`` and ``api-server-frozen`` are new, and experiments
          can ``freeze`` units. ``etcd-member-cut-off`` and ``zone-lost`` have stricter
          limits. A drill waits until the workloads that it has hit have their ready
          pods again.
        - Installation - ``site.yml`` tries the connections to a new host before it
          changes anything, and names firewalld or ufw with their commands. ``make
          cluster`` checks the machine before it creates a lab, and copes with swap,
          kernel modules and Docker's firewall.
        - Monitoring - New alerts cover the units of all components and lost logs.
          ``kube_monitoring_heartbeat_url`` tells an outside service that monitoring
          works, and procedures silence the alerts of their host.
        - 'Networking - With your own pod network, ``plainkube_kube_proxy: false``
          leaves kube-proxy out. flannel needs no compiler. The condition of a LoadBalancer
          Service says if it has no ready endpoint, and names each field that cannot
          be honoured.'
        - Nodes - containerd reads ``/etc/containerd/conf.d``, and ``container_runtime_drop_ins``
          writes files there, for example for `further runtimes <docs/runtimes.md>`__.
          ``plainkube_iscsi_clients`` prepares nodes for storage such as Longhorn.
          Cluster DNS tolerates the taint of an external cloud provider.
        - 'Output - The summary lists hosts with the same change together, and ``--diff``
          has one line for what no variable changes. The dry run of a procedure ends
          with its plan. With ``plainkube_fail_on_drift``, a dry run fails if it would
          change something: `drift <docs/configuration.md#detect-drift>`__.'
        - Procedures - Maintenance restarts the collection's services that still use
          a replaced library. An edge host hands over its shared addresses before
          it is interrupted. ``remove_node.yml`` removes several lost hosts together,
          and their attached volumes move at once.
        - Speed - ``site.yml`` leaves a host out of the plays that have nothing to
          do there, so a play may print ``no hosts matched``. With ``-v``, it shows
          why a host enters a play. A new host downloads its artifacts while it installs
          packages.
        - Tests - ``make check`` runs the quick tests without root or Go. ``make faults``
          goes on where it stopped, always includes the long cases and old releases
          of etcd, and `records its passes <docs/support.md#fault-tests>`__.
        - Twin - A refresh names the claims, workloads and webhooks that would not
          come up.
      release_summary: "The features now work together, and with other people's software\
        \ on top. Charts are real Helm releases, three hosts are enough for\naddresses\
        \ that survive a failure, a sick host costs seconds, and procedures keep your\
        \ applications up.\nAlthough this is a minor release, it has breaking changes.\n\
        \n**To upgrade** a cluster of version 1.0.0, go through this list. It has\
        \ all required actions; skip those for features that you do\nnot use.\n\n\
        1. Prepare the controller and the hosts.\n\n   - If you install charts, install\
        \ Helm 3.17 or newer. For AWX, build the execution environment again.\n  \
        \ - Build the tarball with ``make collection``. ``ansible-galaxy collection\
        \ build`` can now pack files that you have added to the checkout.\n   - On\
        \ the nodes, remove files in ``/etc/containerd/conf.d`` that must not apply.\n\
        \n2. Correct your inventory and files.\n\n   - If clients route to the addresses\
        \ of Services on purpose, add them to ``host_firewall_pod_clients``.\n   -\
        \ If ``AllowGroups`` in ``sshd_config.d`` admits groups that ``host_hardening_ssh_groups``\
        \ lacks, add them to that variable.\n   - If a later step of yours opens the\
        \ ports of a new host, set ``preflight_try_network: false``.\n   - Remove\
        \ files without objects from the ``manifests`` of applications, and duplicate\
        \ keys from their values files.\n\n3. Run ``site.yml --check --diff``, and\
        \ correct what it refuses. It shows the fields that kubectl or Helm have added\
        \ to the objects of\n   your applications. Add those that should stay to your\
        \ manifests, because the next run removes them, which can restart pods.\n\
        4. Run ``site.yml``. One host at a time, it restarts the API servers, containerd\
        \ and possibly the pod network's unit, and replaces\n   Traefik's pods. Other\
        \ containers keep running, and Kubernetes is not upgraded.\n\n   - On edge\
        \ hosts, the shared address can move for a few seconds, and the connections\
        \ to LoadBalancer Services end once.\n   - If you turned monitoring off under\
        \ 1.0.0 and did not reset its host, run once with ``plainkube_remove_kept:\
        \ [prometheus]``.\n\n5. Finish the upgrade.\n\n   - If you have tenants, run\
        \ ``apply_quotas.yml``, and set ``quota_confinement`` to ``deny`` if it warns.\n\
        \   - If you have hardened hosts without setting ``plainkube_hardening``,\
        \ run ``harden_hosts.yml`` again.\n   - If you use AWX, run ``configure_awx.yml``\
        \ again, and let approvers read the new template \"plan a change\". In launches\
        \ through the\n     API, give ``rotate_keys_only`` as a list.\n   - If you\
        \ have exported alerting rules, export them again for each cluster, and give\
        \ your blackbox jobs the label ``cluster``.\n   - If you have passed on archives\
        \ of evidence, change the Secrets of Jobs and init containers that they may\
        \ contain.\n"
      security_fixes:
        - AWX - Scheduled jobs and other workflows used a commit whose approval was
          pending or denied. The setup could write a secret into a credential of the
          same name that belonged to a user.
        - Applications - A number without quotes in a Secret's manifest was printed
          in the error message.
        - Backups - The private key of an SFTP repository stayed on the etcd hosts
          after a change to another kind of repository.
        - Evidence - Archives could contain the Secrets of finished Jobs and of init
          containers and, with ``evidence_application_logs=false``, the URLs of requests.
        - Firewall - The host firewall let clients reach internal Services on the
          ports of the ingress, and did not notice changes to its rules.
        - Hardening - It did not reach existing network interfaces, and ``AllowGroups``
          in ``sshd_config.d`` added to ``host_hardening_ssh_groups``. Such lines
          are now commented out, and ``verify_cluster.yml`` fails if a control does
          not hold.
        - Tenants - A tenant's deployer could evict CoreDNS and run pods on control-plane
          hosts. Each namespace of a tenant now gets the label ``plainkube.io/tenant``.
    fragments:
      - api-recovery.yml
      - confinement.yml
      - edge-checks.yml
      - features.yml
      - fixes.yml
      - search-path.yml
      - summary-figures.yml
      - summary.yml
    release_date: '2027-01-02'
  1.0.0:
    changes:
      breaking_changes:
        - Certificates - The CSR API signs only certificates of kubelets.
        - Containers - Containers no longer get the capability ``NET_RAW``, with which
          a pod can impersonate other pods on its host. ``ping`` in some older images
          fails without it.
        - 'Edge - A run refuses services and ingress instances with different settings
          for the PROXY protocol, and services with ``kind: tcp`` whose ingress instance
          trusts headers that clients can send.'
        - Edge - ``X-Real-Ip``, ``Forwarded`` and headers with client certificates
          are removed from requests, because clients could pretend to be somebody
          else.
        - Images - Nodes pull images by digest.
        - Kubernetes version - An update of the collection no longer upgrades Kubernetes,
          etcd and containerd. ``site.yml`` shows newer versions and `how to install
          them <docs/upgrade.md>`__. It refuses another minor release of Kubernetes.
        - Messages - The texts of errors and warnings have changed. Metrics and exit
          codes are the same.
        - Mirrors - Hosts no longer trust the checksums on an artifact mirror, because
          anybody who controlled it could install any program as root.
        - Modules - In ``authorities``, the option ``signer`` replaces ``issuer``
          of an authority, which made a CA that could sign for anybody. The option
          ``payload`` of ``artifacts``, ``certificates`` and ``files``, which was
          not for playbooks, is gone.
        - Paths - Relative paths of reports begin in the directory where you start
          ``ansible-playbook``, and no longer in that of the playbook. Tenants documents,
          baselines and kubeconfigs are found in both.
        - Pod network - A run refuses ``network_kind`` or ``network_policy_enabled``
          if they differ between hosts.
        - Pod network - Pods on one host can no longer reach each other by IPv6 link-local
          addresses, broadcast or multicast, which bypassed NetworkPolicies.
        - Services - New Services with ``externalIPs`` are refused, because they redirect
          all traffic of the cluster for an address. Existing ones stay.
        - Variables - ``cluster_checks`` no longer contains the built-in checks. ``health``
          and ``units`` know them by their names as before, and the variable adds
          your own.
      bugfixes:
        - API access - ``https_proxy`` and ``K8S_AUTH_*`` no longer redirect requests
          to the inventory's own cluster. ``api_key`` takes precedence over a kubeconfig's
          token, and ``KUBECONFIG`` over a pod's service account.
        - 'Audits - The Ingress audit reports annotations and snippets that Traefik
          reads differently, such as ``canary: "1"``. The workload audit no longer
          fails because of the collection''s own objects.'
        - Backups - Backups failed with etcd 3.6, which Kubernetes 1.35 and 1.36 use.
          An incomplete snapshot no longer counts as verified. A repository whose
          disk is not mounted is reported instead of being created again.
        - Changes - Two runs can no longer restart two etcd members at once, and a
          killed run restarts no further host. A rollback no longer costs the quorum
          or puts back an etcd that cannot read its data. Expired certificates no
          longer block the restart that renews them.
        - Edge and ingress - A failed reload of HAProxy could go unnoticed, and leave
          a configuration with which it could not start. Certificates that the servers
          cannot load are corrected or refused. Traefik no longer fails with status
          500 on large buffered requests and responses.
        - Extra arguments - A value in ``*_extra_arguments`` reaches the program as
          it is written, except for ``${CREDENTIALS_DIRECTORY}``. It replaces the
          role's argument of the same name, so ``profiling`` and ``node-ip`` now take
          effect. Lists that the cluster depends on are still added to.
        - Hosts - Runs no longer overwrite files that the collection has not written,
          such as your configuration of HAProxy and keepalived. They work on hosts
          with empty package lists, and need no sudo on the controller.
        - Inventory - `Values <docs/inventory.md#values>`__ that a program would misread
          are refused before anything changes, and so is an inventory that lacks running
          etcd or control-plane hosts. A run fails if it selects no host or no task.
          The roles no longer set facts such as ``hostname``, or change your groups.
        - Keys - An existing cluster no longer gets new keys if its state directory
          is missing, and an `old copy <docs/state.md#use-an-old-copy-of-the-directory>`__
          no longer disconnects the kubelets. An encryption configuration with several
          keys is no longer replaced, which could make Secrets unreadable.
        - Network - Traffic between pods recovers from a reload of the firewall and
          a restart of systemd-networkd, and ``/etc/sysctl.conf`` no longer turns
          forwarding off at boot. ``network_manifests`` are read as kubectl reads
          them.
        - Nodes - Pods get their grace period when a host shuts down, and can read
          subfolders of their volumes without root. Replicas spread over hosts even
          if some workers have no zone. ``preflight_allow_swap`` and ``preflight_allow_cgroup_v1``
          also configure the kubelet. A registry mirror that you remove is no longer
          used.
        - Reset - ``reset.yml`` refuses hosts of another cluster, a ``--limit`` that
          would cost etcd its quorum, and the removal of a state directory with other
          content. It resets hosts that do not answer only if they are in ``reset_unverified_hosts``.
        - Restore - An interrupted or repeated restore, or migration from v2, no longer
          loses what clients have written since. Restoring the same source twice needs
          ``etcd_restore_again``. Hosts of another cluster, members with ``--wal-dir``
          and your own snapshots in ``etcd_restore_folder`` are refused. Temporary
          copies of snapshots are protected and removed.
        - 'Tenants - A namespace that still has workloads or data is no longer deleted,
          which a typing mistake could cause. Mistakes that turned a limit off are
          refused, and ``pods: 010`` is 10 instead of 8.'
        - etcd - A larger ``etcd_quota_bytes`` cures a full database, and ``site.yml``
          moves a member to the new address of its host. Nothing is changed while
          the disk of ``etcd_data_dir`` is not mounted. Only the newest five snapshots
          from before upgrades are kept.
      known_issues:
        - Reset - If an earlier release has run ``haproxy.service`` itself, ``/etc/haproxy/haproxy.cfg``
          is missing after a reset. To get the package's file back, run ``apt-get
          install --reinstall -o Dpkg::Options::=--force-confmiss haproxy``.
        - etcd - If a member is cut off from its peers but still accepts clients,
          API servers keep using it, and many writes time out. Stop that member until
          its network is repaired.
      major_changes:
        - AWX - ``configure_awx.yml`` `sets up AWX <docs/awx.md>`__ or Ansible Automation
          Platform with job templates, workflows and schedules. ``execution-environment.yml``
          builds the image in which jobs run.
        - Access - ``grant_access.yml`` issues `short-lived kubeconfigs <docs/access.md>`__
          for people. With ``plainkube_oidc_providers``, the API accepts the tokens
          of OpenID providers.
        - Applications - ``site.yml`` applies and prunes your `manifests, kustomizations
          and Helm charts <docs/applications.md>`__. Options add `local volumes and
          NFS clients <docs/storage.md>`__, and `addresses for LoadBalancer Services
          <docs/shared-addresses.md>`__.
        - Backups - Without a repository, each etcd host keeps a few verified snapshots.
          They survive a reset unless you set ``reset_remove_snapshots``. The next
          run continues an interrupted `restore <docs/restore.md>`__, and ``etcd_restore_from=kept``
          brings back the data that a restore has replaced.
        - Changes - If a change fails on a host, that host gets its previous files
          and versions back, and the run stops and names the cause. A run ends with
          a summary of what changed and restarted.
        - Hardening - ``harden_hosts.yml`` or ``plainkube_hardening`` applies `CIS
          server level 1 <docs/hardening.md>`__ to Debian, and ``plainkube_firewall``
          adds a `host firewall <docs/host-firewall.md>`__. A host undoes such a change
          if the controller cannot log in afterwards.
        - Hosts - ``remove_node.yml`` `removes a host <docs/hosts.md>`__, also a lost
          one. ``maintain_hosts.yml`` installs updates and reboots one host at a time.
          ``site.yml`` adds new etcd members by itself.
        - Ingress audit - ``audit_ingress.yml`` shows what a `migration from ingress-nginx
          <docs/ingress-migration.md>`__ to Traefik or to F5's controller changes
          for each Ingress, with the corrected manifest as a diff.
        - Keys - ``rotate_keys.yml`` `replaces the CAs and keys <docs/certificates.md>`__
          of a running cluster, also if they are lost. Earlier releases refuse the
          state directory afterwards. With ``plainkube_state_passphrase``, etcd hosts
          keep an encrypted copy of that directory. With ``plainkube_parent_ca``,
          your own CA signs that of the cluster.
        - Monitoring - ``plainkube_metrics`` serves the metrics of all components.
          ``plainkube_monitoring`` adds `Prometheus and Alertmanager <docs/monitoring.md>`__
          with alerts, and ``export_monitoring.yml`` configures your own instead.
          ``plainkube_log_server`` `ships logs <docs/logs.md>`__.
        - Troubleshooting - ``explain_node.yml`` says `why a node is NotReady <docs/explain.md>`__,
          ``collect_evidence.yml`` writes an `archive of evidence <docs/evidence.md>`__,
          and ``run_drill.yml`` `injects a fault <docs/drills.md>`__ and reports how
          the cluster coped.
        - Twin - ``refresh_twin.yml`` fills a `second cluster <docs/twin.md>`__ from
          production's backups, ``activate_twin.yml`` starts its workloads, and ``compare_clusters.yml``
          lists the differences between two clusters.
        - Upgrades - ``upgrade_cluster.yml`` `upgrades Kubernetes <docs/upgrade.md>`__
          by one minor release, in stages that you can pause. Until the stage ``finalize``,
          a control plane that fails goes back to the old release. ``site.yml`` installs
          patch releases.
      minor_changes:
        - API objects - Each run reverts changes that somebody made with kubectl to
          CoreDNS, ingress controllers, RBAC rules and node labels. It deletes objects
          with the label ``plainkube.io/part-of`` that the cluster no longer needs.
        - API servers - Nodes check them every two seconds instead of every second
          (``api_proxy_check_interval``). The admin kubeconfig has a context for each
          of them, and playbooks use one that answers.
        - Audits - Both audits also `read manifests <docs/audit.md#audit-manifests>`__
          without a cluster, and write SARIF reports. There are `new rules <docs/audit-rules.md>`__.
          Rules of the workload audit that are newer than your baseline only warn.
        - Backups - A new cluster no longer removes the backups of an earlier one
          with the same name. A restore uses a retired encryption key if the backup
          needs it.
        - Certificates - ``list_certificates.yml`` lists the certificates of the cluster
          and of the servers that it uses, and fails if one expires within 14 days.
          Hosts write metrics about their expiry.
        - Connections - Playbooks work through a `bastion host <docs/closed-network.md>`__.
          Hosts can use an `HTTP proxy <docs/closed-network.md>`__ and `private registries
          <docs/registries.md>`__.
        - Ingress controllers - New Traefik instances match prefixes as Kubernetes
          specifies, so ``/api`` no longer gets ``/apiary``. Existing instances keep
          their routing. A change of ``plainkube_ingress`` replaces the controller
          one host at a time. An instance is not removed while Ingresses have its
          class, unless you select ``none``.
        - Installation - ``make inventory`` writes an inventory for your hosts. ``make
          cluster`` first says what it will download or build, and ends with a demo
          application. ``tools/artifacts fill`` adds kube-bench only with ``--only
          kube-bench``.
        - Names - Playbooks have underscores instead of hyphens, and you can import
          them from the installed collection. The role ``dns_cache`` is now ``node_dns``,
          ``tenancy`` is ``quota``, and ``audit`` is ``workload_audit``. The `old
          names <docs/releases.md#old-names>`__ keep working, with a warning.
        - Nodes - A node counts as lost after 50 s instead of 24 s (``control_plane_node_lost_seconds``).
          The reserved memory depends on the host and the size of the cluster (``node_kube_reserved``).
          Unused images are removed when 75 % of the disk is used. Hosts keep ten
          times as much of the container and audit logs.
        - Preflight - A first installation is refused if networks overlap or `another
          requirement <docs/requirements.md>`__ is not met. A running cluster gets
          a warning, also about a slow disk or a nearly full database of etcd.
        - Runs - Workers and edge hosts that do not answer are skipped, and the run
          ends with exit code 4. Each role can run in `a play of its own <docs/roles.md>`__.
          Numbers and booleans can be given as text, with ``-e name=value`` or in
          a survey.
        - Stored formats - Stored data records the `version of its format <docs/releases.md#stored-formats>`__,
          and a release refuses what is newer than it knows.
        - Tenants - ``deployers`` names who `may deploy <docs/tenants.md#let-a-team-deploy>`__
          in a tenant's namespaces. With ``disruption_budget``, each application gets
          its own budget, so one broken pod no longer blocks all drains.
      release_summary: "The first stable release. What you have written against a\
        \ release keeps working, and what you have stored opens:\n`the two promises\
        \ <docs/releases.md#what-stays-compatible>`__. It adds Kubernetes upgrades,\
        \ key rotation, hardening, monitoring,\nyour own applications, a twin for\
        \ disaster recovery, and AWX. New features that would change a running cluster\
        \ are off by default.\n\n**To upgrade** a cluster of version 0.3.0, go through\
        \ this list. It has all required actions; skip those for features that you\
        \ do\nnot use. Playbooks, roles and variables keep working under their old\
        \ names.\n\n1. Prepare the hosts and the sources of artifacts.\n\n   - Check\
        \ the disks. Nodes keep up to 500 MiB of logs for each container, and control-plane\
        \ hosts 10 GB of audit logs. To keep less, set ``node_extra_config`` and ``control_plane_audit_keep``.\n\
        \   - If hosts install from a `mirror <docs/closed-network.md>`__, add the\
        \ output of ``tools/artifacts pin`` to your inventory. If you do not trust\
        \ the mirror, `install everything again <docs/security.md#the-mirror>`__.\n\
        \   - If nodes pull from your own registry, copy the images again with ``skopeo\
        \ copy --all``, which keeps their digests.\n   - If your own playbooks use\
        \ ``ansible.posix`` or ``kubernetes.core``, install these collections yourself.\n\
        \n2. Keep what your workloads and users depend on.\n\n   - If the CSR API\
        \ signs certificates for people, `enable that <docs/certificates.md#sign-certificates-for-people>`__.\n\
        \   - If containers need ``NET_RAW``, set ``container_runtime_raw_packets:\
        \ true``.\n   - If you create Services with ``externalIPs``, remove ``DenyServiceExternalIPs``\
        \ from ``control_plane_admission_plugins``.\n   - If applications find their\
        \ peers by multicast, give them a list of peers.\n   - If a proxy in front\
        \ of the edge sets ``X-Real-Ip``, ``Forwarded`` or headers with client certificates,\
        \ add it to ``trusted_forwarders``.\n   - Add host names to routes of the\
        \ Gateway API that have none.\n   - If you have changed CoreDNS, the ingress\
        \ controller, the cluster's RBAC rules or node labels with kubectl, put these\
        \ settings into variables.\n   - If you label zones in another way than through\
        \ the inventory, set ``control_plane_spread_constraints``.\n\n3. Correct your\
        \ inventory and files.\n\n   - In ``*_extra_arguments``, remove quotes and\
        \ doubled ``%`` that you added for systemd.\n   - Set ``network_kind`` and\
        \ ``network_policy_enabled`` in ``group_vars/all.yml``, not for single hosts.\n\
        \   - Quote names and secrets that YAML changes, such as ``0123456``. If a\
        \ running cluster uses such a name, write the number that YAML made of it.\
        \ In ``network_manifests``, quote ``y``, ``n`` and ``1e3`` if they are text.\n\
        \   - In kubeconfigs, remove the quotes from ``insecure-skip-tls-verify: \"\
        false\"``.\n   - If you call the module ``authorities``, use ``signer`` instead\
        \ of ``issuer``.\n   - In a ``component.yml`` of your own, give a unit ``inputs:\
        \ []`` if changes of its files must not restart it.\n\n4. Run ``site.yml --check\
        \ --diff``, and correct what it refuses. Add any etcd or control-plane hosts\
        \ that it misses. Change settings for the PROXY protocol in `this order <docs/edge.md#client-addresses>`__.\n\
        5. Run ``site.yml`` for all hosts, without ``--limit``, because it replaces\
        \ the CA that signs the kubelets' certificates. It restarts all components,\
        \ one host at a time, and the API servers twice. Containers keep running,\
        \ and Kubernetes is not upgraded.\n\n   - Each edge host drops its open connections\
        \ once, so drain it first.\n   - If ``edge_router_password`` contains ``#``\
        \ or ``!``, two edge hosts hold the shared address until the run has reached\
        \ both.\n   - If the run skips hosts that do not answer, run it again when\
        \ they are back.\n\n6. Finish the upgrade.\n\n   - Set ``plainkube_state_passphrase``,\
        \ so that the hosts keep an `encrypted copy of the keys <docs/state.md#the-sealed-state>`__.\n\
        \   - With Kubernetes 1.35 or 1.36, run ``backup_etcd.yml``, because earlier\
        \ backups failed.\n   - If you use guard rails, run ``apply_guard_rails.yml``.\
        \ If you have set up AWX, run ``configure_awx.yml`` again.\n   - If tenants\
        \ have a ``disruption_budget``, run ``apply_quotas.yml``, now and after you\
        \ deploy new applications. To delete namespaces, it needs `more permissions\
        \ <docs/tenants.md#permissions>`__.\n   - Set ``ingress_traefik_path_matching``\
        \ for existing instances. To stop tenants from using each other's host names,\
        \ set ``ingress_traefik_reserved_hosts``.\n   - If a NetworkPolicy allows\
        \ the ingress controller by the address of its host, allow the namespace ``plainkube-ingress``\
        \ instead.\n   - If you wrote a firewall from the earlier documentation, compare\
        \ it with the `list of ports <docs/ports.md>`__.\n   - Replace pods that could\
        \ not read subfolders of their ConfigMap, Secret, projected or downward API\
        \ volumes.\n\n7. Update your monitoring and pipelines.\n\n   - HAProxy and\
        \ keepalived now run as ``plainkube-api-proxy``, ``plainkube-edge`` and ``plainkube-edge-address``.\
        \ Change the names of the units and of the sockets (``/run/<unit>/admin.sock``).\n\
        \   - Update whatever searches logs for the texts of messages. The advice\
        \ of alerts has moved from ``summary`` to ``action``.\n   - Check where your\
        \ jobs collect reports with relative paths.\n   - In the settings of audits,\
        \ correct or remove namespaces that do not exist, and exemptions with empty\
        \ lists. Write a new baseline to enforce the new rules, or if a job fails\
        \ because of them. If you created the ClusterRole for audits, `apply the new\
        \ one <docs/audit.md#permissions>`__.\n   - In your own project, `enable the\
        \ callback <docs/awx.md#survey-answers>`__ ``plainkube.cluster.answers`` to\
        \ give numbers and booleans as text.\n\n8. Replace secrets that may have leaked.\n\
        \n   - Change registry passwords that were in ``container_runtime_extra_config``\
        \ or in the URLs of mirrors.\n   - Replace API tokens that appeared in an\
        \ error message.\n   - Delete the ``-vvv`` output of runs that recovered a\
        \ lost state directory, and rotate the keys if others could read it.\n   -\
        \ If a run was ever killed with SIGKILL, remove the directories ``ansible-local-*``\
        \ in ``~/.ansible/tmp``.\n"
      removed_features:
        - Dependencies - The collection no longer depends on ``ansible.posix`` and
          ``kubernetes.core``.
      security_fixes:
        - API access - A token with a line break at its end was shown in an error
          message. It is now accepted.
        - 'API access - ``insecure-skip-tls-verify: "false"`` in a kubeconfig, with
          quotes, turned the verification of the server off. It is now refused, as
          by kubectl.'
        - Ansible - The collection no longer replaces parts of Jinja and Ansible.
          They also applied to other roles in the same playbook, whose templates were
          written to ``~/.ansible/tmp`` in clear text, even if they were encrypted
          with a vault.
        - Artifacts - When ``tools/artifacts`` builds from source, it checks every
          Go module against Go's public checksum database.
        - Audits - A gate could pass although it had checked less than it was asked
          to. The audits now fail for a namespace that does not exist, and ``ingress_audit_fail_on``
          fails without any Ingress.
        - Certificates - The CA that signs certificates of kubelets could sign certificates
          for anybody for ten years. It is now limited to clients, and replaced every
          year. The first run replaces the old one.
        - Edge - The edge load balancer forwards traffic only to addresses in the
          inventory.
        - Flannel - Root on a worker could publish the tunnel of another node, and
          get or stop the packets for its pods. The API server refuses such changes.
        - Guard rails - ReplicaSets and ReplicationControllers that people create,
          and containers that they add to running pods, could bypass ``deny``.
        - Logs - The audit log contains access to Secrets and containers by the cluster's
          own components too.
        - Mirrors - A mirror that never stops sending can no longer fill the disk
          of a host. A download ends at 1 GiB.
        - Nodes - Root on a worker could redirect the packets of other hosts, take
          the host name of another node, or give its node the labels of an ingress
          host and then read every Secret. The API server refuses such changes.
        - Output - With ``-vvv``, the SSH connection printed the keys that a run read
          from hosts to restore a lost state directory.
        - Pod network - In a dual-stack cluster, pods could send IPv6 packets with
          the address of their host, which NetworkPolicies always allow. Nodes drop
          them.
        - Pod network - Pods could send BGP and VXLAN packets to nodes, and so announce
          routes or inject packets with any source address. Nodes drop them.
        - Registries - Every user of a node could read passwords in ``container_runtime_extra_config``
          and in the URLs of mirrors, and ``--diff`` showed them. Now only root can
          read ``/etc/containerd``, and credentials in a URL are sent to their mirror.
        - Smoke test - Anybody who could reach the pods of the smoke test could run
          commands in them. These pods now only return their names, and are removed
          even if the run is killed.
        - Tenants - In the CSV report, a value that a spreadsheet would run as a formula
          begins with an apostrophe.
        - Terminal - Nodes, pods and tenants could change what your terminal shows,
          with control characters in what they report. Messages and summaries now
          escape them.
        - Traefik - A route of the Gateway API could use the backends of other namespaces,
          or get all HTTP traffic if it was for all host names. Such routes are refused.
        - Traefik - Tenants could take over the requests of others, and of the cluster's
          health checks, with the names, priorities or entry points of Ingresses and
          routes. The admission policy ``plainkube-ingress-traefik`` refuses that.
        - Workload audit - An exemption with an empty ``names``, ``namespaces`` or
          ``kinds`` exempted every object, and a setting of the wrong type or an expression
          with text in double quotes hid findings. These are now refused, with the
          correction. An exemption that matches no finding is a warning.
        - Workload audit - The ClusterRole for audits in the documentation no longer
          includes permission to read Secrets.
    fragments:
      - access-for-people.yml
      - alerts.yml
      - ansible-is-not-patched.yml
      - api-access.yml
      - api-port.yml
      - api-proxy-checks.yml
      - applications.yml
      - artifacts.yml
      - audit-manifests.yml
      - awx-and-installation.yml
      - backups-with-etcd-3.6.yml
      - collect-evidence.yml
      - default-inputs.yml
      - drills.yml
      - edge.yml
      - etcd-backups-and-addresses.yml
      - etcd.yml
      - explain-node.yml
      - hardening.yml
      - ingress-paths.yml
      - ingress.yml
      - inventory-values.yml
      - key-rotation.yml
      - killed-runs-end.yml
      - kubernetes.yml
      - lifecycle.yml
      - list-certificates.yml
      - log-shipping.yml
      - manual.yml
      - modules.yml
      - monitoring.yml
      - names.yml
      - network.yml
      - nodes-on-ordinary-hosts.yml
      - old-state-folder.yml
      - preflight.yml
      - records-of-pods.yml
      - registries.yml
      - restore-simulation.yml
      - runs.yml
      - safety-nets.yml
      - shared-inventory.yml
      - state.yml
      - stock-hosts.yml
      - stored-formats.yml
      - summary.yml
      - tenants-and-audits.yml
      - text-stays-text.yml
      - twin.yml
      - users-files.yml
      - verbose-results.yml
    modules:
      - description: List the certificates in files, on TLS ports, in the state directory
          and in the API
        name: certificate_info
        namespace: ''
      - description: Read the progress of an etcd restore on a host
        name: etcd_restore_info
        namespace: ''
    plugins:
      callback:
        - description: Convert survey answers and extra variables to the right types
          name: answers
          namespace: null
        - description: Summarise the changes, restarts and duration of a run
          name: summary
          namespace: null
      lookup:
        - description: The hosts, addresses and endpoints that follow from the inventory
          name: facts
          namespace: null
        - description: An AWX survey for inputs of roles
          name: survey
          namespace: null
    release_date: '2026-12-29'
  0.3.0:
    changes:
      breaking_changes:
        - 'A second run has a third fewer tasks. The role ``node_base`` installs the
          binaries and certificates of everything that runs on a node. Versions come
          only from ``plainkube_versions``: ``container_runtime_versions``, ``node_version``,
          ``kube_proxy_version``, ``dns_cache_version``, ``network_flannel_version``,
          ``kube_router_version``, ``node_name`` and ``node_address`` were removed.
          ``node_base_certificate_days`` replaces four variables.'
        - 'Numbers and booleans that are given as text (``-e name=1``) are refused,
          and the message shows how to write them (``-e ''{"name": 1}''``). Before,
          some of them caused an error in a template, and others had another meaning.'
        - Undoing a finished restore of etcd is another restore, of the data that
          it kept. The revision never decreases, and clients with a watch need no
          restart. The option ``after_finished`` of ``etcd_restore`` was removed.
          If a member is not running, entries that are only in its log are restored
          too. ``etcd_restore_lost_nodes`` lists lost hosts, for a restore on new
          ones.
      major_changes:
        - A node-local DNS cache on every node (``plainkube_dns_cache``), zones, static
          host names, your own name servers, and ``ndots``. The number of CoreDNS
          pods follows the number of nodes.
        - 'Dual-stack pods and Services with every network: ``plainkube_pod_cidr_ipv6``,
          ``plainkube_service_cidr_ipv6``, ``plainkube_node_cidr_size_ipv6``, ``plainkube_address_ipv6``.'
        - The pod networks ``bridge``, ``flannel`` (vxlan, host-gw, WireGuard), ``kube_router``
          (BGP) and ``none``. Kind, backend and addresses cannot be changed by accident,
          and an MTU that is too large for a host is refused.
        - The role ``edge`` installs haproxy in front of the cluster. Its backends
          follow the API without a reload, and keepalived provides a shared address.
        - 'The smoke test checks all network paths: the same node, another node, Services,
          DNS, addresses outside, host ports, node ports, ingress, the MTU, and NetworkPolicies.'
        - 'Traefik as the ingress controller on hosts of the group ``ingress``: instances,
          the Gateway API, certificates, and timeouts with which no request is lost.
          F5''s NGINX Ingress Controller is the alternative.'
        - '``playbooks/audit-ingress.yml`` shows what a migration from ingress-nginx
          changes for each Ingress and annotation.'
        - '``playbooks/explain-service.yml`` and ``playbooks/explain-host.yml``, and
          the firewall ports of each host in docs/ports.md.'
        - 'kube-router''s firewall enforces NetworkPolicies with every network. ``plainkube_network_policy:
          false`` turns it off.'
      minor_changes:
        - Invalid certificates of the ingress and the edge are reported together with
          all other faults of the inventory, and only by ``site.yml``, so that an
          expired one does not prevent a restore.
        - Services of the edge can give their backends weights (``shares``), to move
          traffic gradually from one set to another. A test migrates from ingress-nginx
          in this way.
        - The variables of all roles are validated in the first play, and no longer
          when a run reaches their role.
        - 'With ``plainkube_network: none``, a run ends before it would wait for pods,
          and says that a network is missing.'
        - '``make bench-ingress``, ``bench-dns`` and ``bench-services``.'
        - '``quota``: at most 6 requests if nothing changes (7 with ``reserve`` or
          ``overcommit``). A quota stays enforced while its scopes change. One message
          lists all missing permissions to read.'
        - '``workload_audit``: permissions in the selected namespaces are sufficient.
          Missing ones are reported with verb, resource, namespace and the rules that
          need them.'
        - 'etcd: a snapshot is written to disk while it is received. etcdctl, the
          verification and a migration from v2 use less CPU time.'
        - 'etcd: an expired client certificate is reported. A host whose clock is
          ahead no longer causes the loss of a stored snapshot.'
      release_summary: Ingress, edge load balancers, pod networks and DNS.
    release_date: '2026-11-22'
  0.2.0:
    changes:
      bugfixes:
        - Images from archives are pinned in containerd, so that the kubelet does
          not remove them when the disk is full.
      major_changes:
        - A change of ``etcd_version`` is checked first. After a verified snapshot,
          it is applied to one member at a time, followers first.
        - The module ``workload_audit`` with 47 rules, JSON, JUnit and HTML reports,
          a baseline and exemptions. The module ``guard_rails`` creates admission
          policies for 19 of the rules. The playbooks are ``audit-workloads`` and
          ``apply-guard-rails``.
        - The modules ``etcd_info``, ``etcd_member``, ``etcd_defragment``, ``etcd_snapshot``,
          ``etcd_snapshot_info``, ``etcd_restore``, ``etcd_migrate`` and ``etcd_version_gate``,
          for etcd 3.4 to 3.7.
        - The modules ``quota`` and ``quota_info``, the role ``tenancy`` and the playbook
          ``apply-quotas``.
        - The roles ``etcd_backup`` (timers, a restic repository, weekly restore tests)
          and ``etcd_restore``, and the playbooks ``backup-etcd``, ``restore-etcd``,
          ``replace-etcd-member``, ``migrate-etcd`` and ``defragment-etcd``.
      minor_changes:
        - A lost node is detected after 24 seconds instead of 50. Preflight checks
          that artifacts are available from upstream and mirrors, and which processes
          use the cluster's ports.
        - '``units`` can leave the interruption of a process to a later task (``defer``),
          for example to restart the etcd leader after its followers.'
      release_summary: etcd operations, quotas and audits.
    release_date: '2026-11-21'
  0.1.0:
    changes:
      major_changes:
        - Roles for the inventory check, preflight, CAs, host preparation, etcd, container
          runtime, API proxy, control plane, node, kube-proxy, network, DNS, verification
          and reset.
        - The modules ``artifacts``, ``files``, ``certificates``, ``units`` and ``health``.
        - The playbooks ``site``, ``verify-cluster``, ``describe-cluster`` and ``reset``.
        - '``make cluster`` creates a cluster of three hosts on one machine.'
      release_summary: 'The first version: from empty hosts to a verified, highly
        available cluster.'
    release_date: '2026-11-21'
