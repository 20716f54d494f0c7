---
ancestor: null
releases:
  1.0.0:
    changes:
      breaking_changes:
        - Certificates - The CSR API signs only certificates of kubelets. If you use
          it for the certificates of people, `enable that <docs/certificates.md#sign-certificates-for-people>`__
          before you upgrade.
        - 'Containers - Containers no longer get the capability ``NET_RAW``, with
          which a pod can impersonate other pods on its host. ``ping`` in some older
          images fails without it. To keep the capability, set ``container_runtime_raw_packets:
          true``.'
        - 'Edge - A run refuses services and ingress instances with different settings
          for the PROXY protocol, and services with ``kind: tcp`` whose ingress instance
          trusts headers that clients can send. Change the settings that the message
          names, in `this order <docs/edge.md#client-addresses>`__.'
        - Edge - ``X-Real-Ip``, ``Forwarded`` and headers with client certificates
          are removed from requests, because clients could pretend to be somebody
          else. If a proxy in front of the edge sets them, add its address to ``trusted_forwarders``.
        - Images - Nodes pull images by digest. If you use your own registry, copy
          the images to it with the same digest, as ``skopeo copy --all`` does.
        - Kubernetes version - An update of the collection no longer upgrades Kubernetes,
          etcd and containerd. ``site.yml`` shows newer versions and `how to install
          them <docs/upgrade.md>`__. It refuses another minor release of Kubernetes.
        - Messages - The texts of errors and warnings have changed. Update scripts
          and alerts that search logs for the old ones. Metrics and exit codes are
          the same.
        - 'Mirrors - Hosts no longer trust the checksums on an artifact mirror, because
          anybody who controlled it could install any program as root. Add the output
          of ``tools/artifacts pin`` to your inventory before you upgrade: `how <docs/closed-network.md>`__.
          If you do not trust your mirror, `install everything again <docs/security.md#the-mirror>`__.'
        - Modules - In ``authorities``, the option ``signer`` replaces ``issuer``
          of an authority, which made a CA that could sign for anybody. The option
          ``payload`` of ``artifacts``, ``certificates`` and ``files``, which was
          not for playbooks, is gone.
        - Paths - Relative paths of reports begin in the directory where you start
          ``ansible-playbook``, and no longer in that of the playbook. Check where
          your jobs collect them. Tenants documents, baselines and kubeconfigs are
          found in both.
        - Pod network - A run refuses ``network_kind`` or ``network_policy_enabled``
          if they differ between hosts. Set them in ``group_vars/all.yml``.
        - Pod network - Pods on one host can no longer reach each other by IPv6 link-local
          addresses, broadcast or multicast, which bypassed NetworkPolicies. Give
          applications that find their peers by multicast a list of them.
        - Services - New Services with ``externalIPs`` are refused, because they redirect
          all traffic of the cluster for an address. Existing ones stay. To allow
          them, remove ``DenyServiceExternalIPs`` from ``control_plane_admission_plugins``.
        - Variables - ``cluster_checks`` no longer contains the built-in checks. ``health``
          and ``units`` know them by their names as before, and the variable adds
          your own.
      bugfixes:
        - API access - A misspelt user in a kubeconfig was reported as a missing permission
          of ``system:anonymous``.
        - API access - An admission webhook that is down is no longer reported as
          an API server that does not answer.
        - API access - ``api_key`` takes precedence over a kubeconfig's token, and
          in a pod ``KUBECONFIG`` over the pod's service account.
        - API access - ``https_proxy`` and ``K8S_AUTH_*`` on the controller no longer
          redirect requests to the inventory's own cluster.
        - API objects - A run no longer takes a Deployment for ready while only its
          old pods are.
        - API proxy - The proxy on each node no longer closes connections to an API
          server that is not ready.
        - API servers - ``site.yml`` restarts API servers whose certificates have
          expired. It refused to, because no other API server was ready.
        - AWX - The restore workflow needs only the name of the cluster to restore
          the newest backup. Run ``configure_awx.yml`` again to update its survey.
          In a job, ``reset.yml`` refers to the survey and the sealed state instead
          of the command line and a directory.
        - 'AWX - ``configure_awx.yml`` creates credentials in the organization. AWX
          refused them without an owner. A credential of type ``Source Control`` goes
          to the project, and one of type ``Container Registry`` to the execution
          environment: `AWX <docs/awx.md#set-up-awx>`__.'
        - Ansible - In a playbook without tasks of the collection, the callback ``answers``
          only converts ``plainkube_*`` variables.
        - Ansible - Rolling changes of nodes no longer need ``/proc`` on the controller,
          which macOS does not have.
        - Ansible - The playbooks work with ``private_role_vars``, warn about ``--tags``,
          and explain why they refuse the strategy ``free``.
        - Audits - A baseline with a byte order mark or in UTF-16 is accepted. A control
          character no longer makes a JUnit report unreadable.
        - Backups - A backup repository that existed before is never created again.
          If its disk is not mounted, ``site.yml`` and the new alert EtcdBackupRepositoryMissing
          report that.
        - Backups - A backup that was taken without a quorum no longer delays the
          next one by the other members, which have newer data.
        - Backups - A snapshot that is incomplete or changes after etcdctl has written
          it no longer counts as verified.
        - Backups - For an SFTP repository, hosts of the RHEL family get the package
          ``openssh-clients``. Before, the run failed because it asked for Debian's
          name.
        - Backups - Values with ``$``, spaces or quotes in ``plainkube_backup_environment``
          are also right in a shell that reads ``/etc/plainkube/etcd-backup/environment``.
        - Backups - With etcd 3.6, which Kubernetes 1.35 and 1.36 use, backups failed
          with ``etcdutl failed to hash the restored copy``. If your cluster runs
          one of these, run ``site.yml`` and then ``backup_etcd.yml``.
        - Backups - ``site.yml`` accepts the first backup repository of a cluster
          that has local snapshots, instead of reporting that it no longer exists.
        - Certificates - Certificates and keys for the ingress controller and the
          edge passed the checks although the servers could not load them, for example
          with a byte order mark or glued together. They are now written as OpenSSL
          writes them, so HAProxy reloads once if a file has text around its blocks.
          A chain that is cut off is refused. The Ingress audit reports such Secrets.
        - Changes - A rollback no longer puts back an etcd that cannot read the data,
          restarts a member that the quorum needs, or happens because another member
          is down. A rollback that fails says so. ``site.yml`` repairs a member that
          an earlier release put back.
        - Changes - Two runs can no longer restart two members at once. Restore, reset,
          defragmentation and the replacement of a member take part in the same claim
          as ``site.yml``.
        - Controller - Tasks on the controller run as the user who runs the playbook,
          whatever ``ansible_become`` is. Nobody needs sudo there.
        - DNS - CoreDNS starts on nodes that have no name server. It uses those of
          the other nodes, or answers only the names of the cluster.
        - Dry runs - If the API of an existing cluster does not answer, ``--check``
          fails instead of reporting all objects as created.
        - Edge - A failed reload of HAProxy went unnoticed unless the change added
          a service. All edge hosts were then left with a configuration with which
          HAProxy could not start again, for example after a reboot.
        - Edge - A service on the shared address could not start on the hosts that
          did not have the address.
        - Edge - It no longer refuses connections for a moment when all endpoints
          of a Service are replaced at once.
        - Edge - ``check_path`` may contain ``#`` and quotes. ``edge_router_password``
          may contain ``#`` and ``!``, at which keepalived cut it off. With such a
          password, two edge hosts hold the shared address until the run has reached
          both. A password with a space, a double quote or a brace is refused.
        - Encryption - An encryption configuration with several keys, another provider
          or other resources is no longer replaced. Before, Secrets could become unreadable.
          The message says what to do.
        - Extra arguments - A value in ``*_extra_arguments`` reaches the program exactly
          as it is written, also with spaces, quotes, ``%`` and ``$``. Only ``${CREDENTIALS_DIRECTORY}``
          is still replaced. If you have added quotes or doubled ``%`` for systemd,
          remove them. A line break, which dropped all later arguments, is refused.
        - 'Extra arguments - An argument replaces the role''s own of the same name.
          Some, such as ``profiling`` and ``node-ip``, had no effect. A service with
          such an argument restarts once. Lists that the cluster depends on, such
          as ``enable-admission-plugins``, are still added to: the description of
          each variable names them.'
        - 'Facts - The roles no longer set facts such as ``hostname`` and ``name_servers``,
          which overrode your variables of the same name and went into fact caches,
          and they no longer trust cached facts. The module ``preflight_facts`` returns
          these values as ``inspected``, and sets no facts with ``set_facts: false``.'
        - Files - A file that the collection has not written is no longer overwritten.
          The run stops and names it.
        - 'Firewall - A firewall that was written from the documentation blocked DNS
          and the API for pods. The list of ports now has the traffic from pods, ICMPv6
          and all tunnels, and there is a complete example for nftables: `firewalls
          <docs/firewall.md>`__.'
        - Firewall - If a reload of a host's firewall deletes all packet filter rules,
          the new unit ``packet-rules`` restores those of the cluster within seconds.
          ``site.yml`` warns about nodes with such a firewall.
        - HAProxy - ``site.yml`` overwrote your configuration of HAProxy and keepalived.
          The cluster now has the units ``plainkube-api-proxy``, ``plainkube-edge``
          and ``plainkube-edge-address``, with files in ``/etc/plainkube``. The next
          run moves existing hosts to them, one at a time. This cuts the open connections
          of each edge host once, so drain it first. Change the names of the units
          and of the sockets (``/run/<unit>/admin.sock``) in your monitoring.
        - Hosts - A package database, ``systemctl`` or ``openssl`` that hangs no longer
          blocks a run for ever.
        - 'Ingress audit - Annotations such as ``canary: "1"`` count as true, as in
          ingress-nginx. Traefik reads them as false, which the audit now reports
          and corrects.'
        - Ingress audit - Snippets that Traefik reads differently, such as ``location
          ^~ /private``, are reported as ``protection-lost`` if snippets are allowed.
          A redirect with ``$1`` is no longer a finding of high severity.
        - Ingress controllers - Instances, classes and namespaces with names such
          as ``2024`` or ``true`` could not be applied.
        - Inputs - Folders for etcd's data, backups and metrics may contain spaces
          and ``%``. A number works as the value of a taint or of a reserved resource,
          and emoji work in extra configuration. Name servers and zones that CoreDNS
          would misread, such as ``192.0.2.1#dns.example.org``, are refused.
        - Installation - ``ansible-galaxy collection install git+<URL>`` no longer
          fails without the Python package ``distlib``.
        - Inventory - A key that is left out of ``control_plane_pod_security``, ``control_plane_event_rate``,
          ``control_plane_audit_keep`` or ``preflight_minimum_memory_mib`` keeps its
          default, instead of failing the run.
        - Inventory - A name or secret that YAML changes, such as ``0123456``, is
          refused instead of being used as another number. Put it in quotes. If it
          is a name that a running cluster uses, write the number that YAML made of
          it.
        - Inventory - An API port that kube-router, BGP or the node-local DNS cache
          uses is refused. A port that another process uses on an address that the
          cluster does not need is accepted.
        - Inventory - An inventory without some of the running etcd members or control-plane
          hosts is refused, for example because they are disabled in AWX. Before,
          the other hosts were treated as the whole cluster. Add the hosts that the
          message names.
        - 'Inventory - Durations, sizes, schedules, names, networks and extra arguments
          are checked before anything changes. A value that its program ignored or
          misread, such as ``kube_router_memory_limit: 512Mi`` or a timeout of HAProxy
          without a unit, is now an error that says what to write: `values <docs/inventory.md#values>`__.'
        - Inventory - Edge hosts without ``plainkube_zone`` no longer cause a warning
          about zones.
        - Inventory - Hosts and clusters can have names that look like numbers or
          booleans, such as ``102``, ``1e3`` or ``true``. Before, kube-proxy did not
          start on such a host.
        - Inventory - The advice for booleans and lists works in INI files. A group
          or a ``plainkube_*`` variable that is ignored because of capital letters
          gives a warning.
        - Inventory - The playbooks no longer run on your own groups with names such
          as ``cluster_nodes``, and no longer add hosts to them.
        - Inventory - Vaults and broken variables of hosts outside the cluster no
          longer stop a run. These hosts no longer get ``cluster_facts``.
        - Inventory - ``plainkube_http_proxy`` can end with a slash. An ``edge_router_password``
          of more than 8 characters is refused before any change.
        - Keys - An existing cluster never gets new keys. If the state directory is
          missing or has lost keys, ``site.yml`` recovers them from the hosts, or
          stops before it changes anything and says where to look for them.
        - Lab - ``make cluster`` no longer shows port 6443 for the local proxy of
          a cluster with another ``plainkube_api_port``.
        - Migration - If a migration from v2 is interrupted, the next run finishes
          it, and keeps what clients have written to the new cluster. Before, this
          data could be lost.
        - NGINX - With ``ingress_nginx_custom_resources``, preflight now checks that
          the CRDs can be downloaded, and ``describe_cluster.yml`` lists them among
          the artifacts.
        - Network - A restart of systemd-networkd cut the traffic between pods on
          different nodes. The new unit ``pod-routes`` restores the routes at once.
        - Network - ``network_manifests`` are read as kubectl reads them. A block
          at the end of a file lost its line break, ``12:30`` became 750, and a missing
          ``---`` dropped an object. Put ``y``, ``n`` and ``1e3`` in quotes if they
          are text.
        - NetworkPolicies - The documentation said to allow the ingress controller
          by the address of its host, which blocks it. Allow the namespace ``plainkube-ingress``
          instead.
        - Nodes - A kubelet whose certificate is from a signer that is no longer trusted
          gets a new one in the next run of ``site.yml``.
        - Nodes - Pods got no grace period at a shutdown on hosts with ``unattended-upgrades``
          or without ``dbus``. The next run installs ``dbus``, sets ``InhibitDelayMaxSec``
          of systemd-logind, and restarts each kubelet once. Pods keep running.
        - Nodes - ``preflight_allow_swap`` and ``preflight_allow_cgroup_v1`` now also
          configure the kubelet, which refused to start on such hosts. Your own settings
          of the kubelet keep their effect.
        - Nodes - ``site.yml`` no longer creates Node objects for workers that have
          not registered.
        - Packages - The dry run and the first run failed on new hosts with empty
          package lists or without ``python3-apt``.
        - Playbooks - A run fails if the inventory has no hosts, for example because
          Ansible could not parse it, or if ``--tags`` or ``--skip-tags`` select no
          task. It used to report success, also for an audit that guards a pipeline.
        - Pods - Pods start again if their node gets another part of the pod network,
          for example after a restore of etcd on new hosts.
        - Pods - Pods that do not run as root can read subfolders of ConfigMap, Secret,
          projected and downward API volumes. Replace running pods to get the new
          permissions.
        - Quotas - A tenant no longer exceeds its budget for a moment if one of its
          namespaces grows while another one moves to another tenant, or is reduced
          by a new or renamed quota.
        - Quotas - Without a tenants document, ``apply_quotas.yml`` names the variable
          ``plainkube_tenants``.
        - Registries - A registry that is removed from ``container_runtime_registry_mirrors``
          loses its files on the nodes. Before, its mirrors stayed in use.
        - Replace a member - ``replace_etcd_member.yml`` rebuilds a member whose database
          is gone but whose log is still there. With ``--limit``, it says which hosts
          are missing, instead of removing the member without rebuilding it.
        - Reset - With ``reset_remove_state``, ``reset.yml`` refuses a state directory
          that has other content. Before, it removed everything in the directory.
        - Reset - ``reset.yml`` works on etcd hosts with backups. With ``--limit``,
          it refuses members that etcd needs for its quorum. To reset hosts that do
          not answer, list them in ``reset_unverified_hosts``.
        - Restore - A local snapshot keeps its manifest on all etcd hosts. Copies
          of the snapshot are removed after a power cut during the copy, and from
          the controller and the other hosts when one host stops answering.
        - Restore - A restore is no longer rolled back after clients have written
          to the restored data, because these writes were lost. ``site.yml`` stops
          at an unfinished restore, and says what to do.
        - Restore - A run that meets a full disk or a silent host before its first
          change no longer stops the members of an unfinished restore.
        - Restore - After an interrupted restore, an undo or a restore of another
          snapshot repeated one step without end. A second undo could undo the restore
          before the interrupted one.
        - Restore - Hosts of another cluster are refused, by a reset too, for example
          because an inventory was copied or ``ansible_host`` is wrong. Before, the
          data of a healthy cluster could be replaced or removed.
        - Restore - Members with ``--wal-dir`` are refused, because they did not start
          after a restore. The message says what to do.
        - Restore - Other users of the controller cannot read the snapshot that a
          killed restore or migration has left there, and the next one removes it.
        - 'Restore - Running ``restore_etcd.yml`` again after its last step no longer
          restores the same data a second time, which took everything written since
          out of the cluster. It only starts what is stopped. To restore the same
          source again, set ``etcd_restore_again``: `etcd <docs/etcd.md>`__.'
        - Restore - The copy of a member's database is only used without its log if
          etcd refuses that log. Before, any failure was enough, and the latest writes
          were lost.
        - Restore - The last message names hosts whose state is unknown, and services
          that could not be started. Nothing is rolled back, and no API server is
          started, unless a majority of the members answers.
        - Restore - ``newest`` works again with backups that 0.3.0 took before and
          after a restore, if their data proves that they are from one cluster.
        - Restore - ``restore_etcd.yml --check`` shows the time and ID of the snapshot,
          and fails if it does not exist. An AWX workflow restores the one that was
          checked. ``etcd_restore_from=repository`` restores local snapshots on several
          etcd hosts too.
        - Restore - ``restore_etcd.yml`` never uses a snapshot that another run has
          left on the hosts. It refuses your own snapshot in ``etcd_restore_folder``,
          because it removes that directory at the end.
        - Runs - Another order of keys in a variable no longer restarts kubelets,
          kube-proxy, API servers, schedulers and Traefik.
        - Runs - If two runs of ``site.yml`` are active at the same time, the later
          one continues. The other one stops, and names who started the later one.
        - Runs - The first run works with ``--forks 1``.
        - Runs - There is no longer a warning about DSA with every command, or about
          wrong clocks if the controller is busy.
        - Runs - When ``ansible-playbook`` is killed with SIGKILL, the collection's
          tasks end too. Before, a rolling restart went on to the other hosts unseen.
        - Scheduler - Replicas spread over hosts in clusters in which not every worker
          has a ``plainkube_zone``. Before, they could all run on one host. The schedulers
          of these clusters restart once, and running pods stay where they are. If
          you label zones in another way than through the inventory, set ``control_plane_spread_constraints``.
        - Smoke test - An older or killed run no longer removes the smoke test of
          a newer one, which made both fail.
        - Smoke test - It no longer fails while an aggregated API such as metrics-server
          is down.
        - State directory - Missing secrets were not taken back from the hosts if
          ``plainkube_control_plane_group`` was set.
        - State directory - With ``plainkube_state_passphrase``, an etcd host that
          did not answer ended every playbook without a message, also a restore.
        - 'State directory - ``site.yml`` with a directory from before the replacement
          of the signer, such as a backup, no longer disconnects all kubelets. It
          takes over the signer of the hosts, or stops before any change: `an old
          copy <docs/state.md#use-an-old-copy-of-the-directory>`__.'
        - Summary - It no longer says that nothing would change if no task ran or
          the dry run failed, and a dry run names each process once.
        - Sysctls - A line in ``/etc/sysctl.conf`` could switch off forwarding on
          all nodes. The values that Kubernetes needs are now in ``/etc/sysctl.d/zz-plainkube.conf``.
          ``verify_cluster.yml`` checks the kernel's values, and ``site.yml`` restores
          them.
        - Tarball - ``make collection`` builds the tarball of the collection, without
          your inventories, vaults and caches. ``ansible-galaxy collection build``
          failed in every checkout.
        - Tenants - A namespace that still has workloads, volume claims, Secrets,
          ConfigMaps or custom resources is never deleted, whatever ``quota_delete_namespaces``
          is. Before, a typing mistake in the tenants document could delete a namespace
          with its data. To delete one, the run needs the `permission to list these
          <docs/tenants.md#permissions>`__.
        - 'Tenants - Mistakes that turned a limit off are refused, with the right
          name: unknown resources in ``reserve`` and ``overcommit``, and quotas that
          Kubernetes does not count, such as ``nvidia.com/gpu`` and ``count/deployments``.
          So are memory of ``512m`` and CPU of ``500M``. ``pods: 010`` is 10 instead
          of 8, and a tenant can have a number as its name.'
        - Tenants - ``apply_quotas.yml`` waits until Kubernetes has counted the current
          usage, because a new quota is ignored until then.
        - Traefik - Buffered responses larger than 32 KiB and uploads larger than
          16 KiB failed with status 500. Pods now have disk space for them (``ingress_traefik_buffers_size``).
        - Versions - ``describe_cluster.yml`` lists the versions that a running cluster
          keeps. Without ``plainkube_kubernetes_version``, it listed the newest ones.
        - Workload audit - Built-in rules that are newer than the baseline only warn,
          so an audit that passed with a baseline of 0.3.0 passes again. To enforce
          them, write a new baseline.
        - Workload audit - ``audit_workloads.yml`` no longer fails on a new cluster
          because of the collection's own objects.
        - etcd - A larger ``etcd_quota_bytes`` cures a full database. ``site.yml``
          and ``defragment_etcd.yml`` disarm the alarm once every member has room.
        - etcd - Expired certificates are renewed before a pending restart or upgrade,
          which they used to block.
        - etcd - If the disk of ``etcd_data_dir`` is in ``/etc/fstab`` but not mounted,
          nothing is changed. Before, the new data was written below the mount point,
          and replaced by the old data when the disk was mounted again.
        - etcd - Snapshots from before upgrades no longer fill the disk. The newest
          five are kept, and at least 1 GiB stays free.
        - 'etcd - ``site.yml`` moves a member to the new address of its host, including
          its peer URL, one host in each run. ``verify_cluster.yml`` warns about a
          peer URL with an old address: `etcd <docs/etcd.md>`__.'
        - etcd - etcd's own member list decides whether a member can be restarted,
          and not the inventory. If a lost host was removed only from the inventory,
          the message shows the command that removes it from etcd.
      major_changes:
        - 'AWX - ``configure_awx.yml`` sets up AWX or Ansible Automation Platform
          with one command: project, inventory, credentials, a job template for each
          playbook, workflows with approvals, and schedules. ``execution-environment.yml``
          builds the image in which jobs run: `how <docs/awx.md>`__.'
        - 'Access - ``grant_access.yml`` issues a short-lived kubeconfig for a person,
          and lists and ends such grants. With ``plainkube_oidc_providers``, the API
          accepts the tokens of OpenID providers: `access <docs/access.md>`__.'
        - 'Applications - ``site.yml`` applies, waits for and prunes the manifests,
          kustomize directories and Helm charts in ``plainkube_applications``: `applications
          <docs/applications.md>`__.'
        - Backups - Without ``plainkube_backup_repository``, each etcd host keeps
          a few verified snapshots, also after a reset. To remove them, set ``reset_remove_snapshots``.
        - Changes - If a change fails on a host, that host gets its previous files
          and versions back, and the run stops and names the cause. Other hosts are
          not changed. Nodes start with a single host, and more follow as long as
          changes succeed.
        - 'Drills - ``playbooks/run_drill.yml`` injects a fault into a healthy cluster,
          checks a hypothesis about it, and writes a report with a timeline. Hosts
          roll the fault back by a timer. ``playbooks/export_drills.yml`` writes the
          experiments for Chaos Toolkit: `drills <docs/drills.md>`__.'
        - 'Hardening - ``playbooks/harden_hosts.yml``, or ``plainkube_hardening``
          in ``site.yml``, applies CIS server level 1 to Debian 12 and 13, except
          where it contradicts Kubernetes: `hardening <docs/hardening.md>`__.'
        - 'Host firewall - With ``plainkube_firewall``, each host drops the connections
          that the cluster does not need. A host rolls a change of its firewall or
          hardening back by itself if the controller cannot log in afterwards: `host
          firewall <docs/host-firewall.md>`__.'
        - 'Hosts - ``remove_node.yml`` removes any host, also a lost one, and ``maintain_hosts.yml``
          installs updates and reboots one host at a time. ``site.yml`` adds new etcd
          members by itself: `hosts <docs/hosts.md>`__.'
        - Ingress audit - You can also migrate to F5's NGINX Ingress Controller. With
          ``ingress_audit_compare``, the report shows for each Ingress what changes
          with Traefik, and what with F5's controller.
        - 'Ingress audit - ``audit_ingress.yml`` knows every annotation and most options
          of ingress-nginx, and finds what changes although pages still load: client
          certificates, redirects, address lists, CORS, and requests that another
          Ingress answers. Its report contains the corrected manifest of each Ingress
          as a diff.'
        - 'Keys - With ``plainkube_state_passphrase``, etcd hosts keep an encrypted
          copy of the controller''s state directory. The keys of a cluster are then
          no longer on a single machine, and runs can start anywhere, for example
          in AWX: `how <docs/state.md#the-sealed-state>`__.'
        - 'Keys - ``rotate_keys.yml`` replaces the CAs, the signer, the service-account
          key and the encryption key of a running cluster, also after the loss of
          the state directory. Earlier releases refuse the directory afterwards: `certificates
          and keys <docs/certificates.md>`__.'
        - 'Monitoring - ``plainkube_metrics`` serves the metrics of all components,
          and runs metrics-server, kube-state-metrics and node exporter. ``plainkube_monitoring``
          adds Prometheus and Alertmanager, and ``export_monitoring.yml`` configures
          your own instead: `monitoring <docs/monitoring.md>`__.'
        - Patch releases - ``site.yml`` installs patch releases of Kubernetes on a
          running cluster, one host at a time. With ``plainkube_artifact_checksums``,
          you can install one `on the day of its release <docs/security.md#install-a-patch-release-that-the-catalogue-does-not-have-yet>`__.
        - Restore - The next run continues an interrupted restore, wherever it stopped.
          ``etcd_restore_from=kept`` brings back the data that a restore has replaced.
        - 'Services - The edge hosts give Services of the type LoadBalancer an address
          from ``plainkube_load_balancer_addresses``: `LoadBalancer Services <docs/load-balancer.md>`__.'
        - 'Storage - ``plainkube_storage`` adds a default StorageClass on the nodes''
          own disks, and ``plainkube_nfs_clients`` lets nodes mount NFS volumes: `storage
          <docs/storage.md>`__.'
        - Summary - A run ends with what changed on which host, which processes restarted
          and why, how long it took, and what needs your attention. With ``--check``,
          it shows what would happen.
        - 'Twin - ``refresh_twin.yml`` fills a second cluster from production''s backups
          and holds its workloads, ``activate_twin.yml`` starts them, and ``compare_clusters.yml``
          names the differences between two clusters: `twin <docs/twin.md>`__.'
        - 'Upgrades - ``upgrade_cluster.yml`` upgrades Kubernetes by one minor release,
          in stages that you can pause. If the new control plane fails, all its hosts
          go back to the old release: `upgrade <docs/upgrade.md>`__.'
      minor_changes:
        - API objects - CoreDNS, ingress controllers, RBAC rules and node labels are
          compared at each run. Changes that somebody made to them with kubectl are
          reverted, and no longer end the run with a conflict. Put your own settings
          into variables. Objects with the label ``plainkube.io/part-of`` that the
          cluster no longer needs are deleted.
        - API proxy - Nodes check a healthy API server every two seconds instead of
          every second, which halves the load that these checks put on API servers
          and etcd. It can take a few seconds longer to notice one that has failed.
          Set ``api_proxy_check_interval`` to ``1s`` for the previous behavior.
        - API servers - After a restart, persistent connections are distributed over
          all API servers again.
        - 'Audits - Both audits also read files, directories and the output of Helm
          or kustomize, without a cluster and without an inventory. Findings name
          file and line: `audit manifests <docs/audit.md#audit-manifests>`__.'
        - Audits - The workload audit and the Ingress audit list their 50 most severe
          new findings in the output.
        - Audits - They are much faster with hundreds of workloads in a namespace,
          or of Ingresses on one host.
        - Audits - ``workload_audit_report_sarif`` and ``ingress_audit_report_sarif``
          write SARIF reports for code scanning.
        - Backups - A restore uses a retired encryption key if the backup needs it,
          and refuses a backup whose key the state directory does not have.
        - Backups - Each backup belongs to the cluster from which it was taken, so
          a new cluster with the same name does not remove the backups of the old
          one. If the repository has backups of several clusters, a restore asks which
          one you want. Existing backups are still used.
        - 'Bastion hosts - Playbooks work when the controller reaches the hosts only
          with SSH. If the API does not answer directly, they connect through a control-plane
          host: `bastion host <docs/bastion.md>`__.'
        - Certificates - All hosts write metrics about when the cluster's certificates
          expire (``host_metrics_folder``). The new alert CertificateExpiresSoon fires
          if ``site.yml`` has not renewed one in time.
        - 'Certificates - ``playbooks/list_certificates.yml`` and the module ``certificate_info``
          list the certificates on hosts and their ports, in the state directory,
          in the API, and of registries, mirrors and other servers that the inventory
          names. The playbook fails if one expires within 14 days, and AWX runs it
          daily after the next ``configure_awx.yml``: `certificates <docs/certificates.md>`__.'
        - Changes - ``verify_cluster.yml`` fails while a change or its rollback is
          unfinished on a host.
        - Changes - etcd, containerd, the pod network and the Kubernetes components
          check their new command line before they are stopped. A restart counts only
          if the process stays ready for 5 s, and a kubelet's only if its Node is
          Ready again. The first line of an error is the program's own complaint.
        - Checks - Every failed check of ``verify_cluster.yml`` says what to do.
        - 'Components - A unit in a ``component.yml`` of your own that has no ``inputs``
          restarts when a file or certificate of its component changes. To keep it
          running, give it ``inputs: []``.'
        - Documentation - There are pages about `configuration <docs/configuration.md>`__,
          `hosts <docs/hosts.md>`__, `closed networks <docs/closed-network.md>`__,
          `what is tested <docs/support.md>`__ and `what is not included <docs/not-included.md>`__.
        - Edge - A change reaches one edge host at a time, with its files. If it fails,
          that host is rolled back, and the others are not touched.
        - 'Files - Tenants documents, network manifests, kubeconfigs, certificates
          and checksum files can be UTF-16 or Windows-1252 and have a byte order mark.
          Faults name the file, the line and the path. A file can have at most 32
          MiB, a million values and 100 levels: `your files <docs/files.md>`__.'
        - 'HTTP proxy - ``plainkube_http_proxy`` sets the proxy through which hosts
          download artifacts and pull images: `how <docs/proxy.md>`__.'
        - Hosts - A running cluster may have an even number of etcd members, with
          a warning. A new one is still refused.
        - Hosts - Playbooks use another API server if the one in the admin kubeconfig
          does not answer.
        - Ingress audit - Two new findings of medium severity list the requests that
          strict path matching would change (``strict-paths-change``), and ``Exact``
          paths that lose to a prefix (``exact-path-loses``).
        - Ingress controllers - A change of ``plainkube_ingress`` replaces Traefik
          by NGINX, or NGINX by Traefik, one host at a time. Before, no ingress host
          answered until all old pods had stopped.
        - 'Ingress controllers - ``site.yml`` no longer removes an instance while
          Ingresses have its class, unless you select ``plainkube_ingress: none``.'
        - Installation - ``make cluster`` first says what it will download or build,
          and roughly how long that takes. ``tools/artifacts fill --dry-run`` prints
          the same.
        - 'Inventory - An unknown variable that starts with the name of a role, such
          as ``dns_servers``, is a warning instead of an error. A run also warns about
          Kubespray''s addresses and networks, and about inputs such as ``network_mtu``
          that replace a ``plainkube_*`` variable: `inventory <docs/inventory.md>`__.'
        - Inventory - ``make inventory HOSTS="a b c"`` writes a small inventory with
          comments for your own hosts.
        - Keys - With ``plainkube_parent_ca``, your own CA signs the CA of the cluster.
        - Kubeconfig - The admin kubeconfig has a context for each API server, such
          as ``production@node-2``. ``make kubeconfig`` selects one that answers.
        - Lab - ``make cluster`` ends with a demo application behind the ingress controller,
          and fetches only the artifacts that its inventory needs.
        - Logs - Nodes keep 500 MiB of logs for each container instead of 50 MiB,
          and API servers a compressed audit log of up to 10 GB instead of 1 GB. To
          keep less, set ``node_extra_config`` and ``control_plane_audit_keep``.
        - 'Logs - With ``plainkube_log_server``, each host sends its journal and the
          logs of its containers to a server, as syslog or GELF, and queues them on
          disk while the server is down: `logs <docs/logs.md>`__.'
        - Mirrors - ``tools/artifacts fill`` adds kube-bench only on request (``--only
          kube-bench``).
        - Monitoring - The alerts for backups and certificates name the host, and
          their advice has moved from ``summary`` to the annotation ``action``. ``EtcdBackupTooOld``
          and ``EtcdRehearsalTooOld`` have the label ``cluster``.
        - 'Monitoring - There are Prometheus alerts for crashing containers, Services
          without endpoints, nodes, etcd, the API, DNS, quotas, the ingress and registries.
          Each says what users notice and what to do: `alerts <docs/alerts.md>`__.'
        - NGINX - With F5's controller, 2,000 idle clients no longer block it (``ingress_nginx_worker_connections``),
          and websockets need no annotation.
        - 'Names - Playbooks have underscores instead of hyphens, and you can import
          each of them from the installed collection, such as ``plainkube.cluster.verify_cluster``.
          The role ``dns_cache`` is ``node_dns``, ``tenancy`` is ``quota``, and ``audit``
          is ``workload_audit``, also in the names of variables. Some results of modules,
          filters and derived variables have successors too. The old names keep working,
          with a warning: `the list <docs/releases.md#old-names>`__.'
        - Nodes - A node counts as lost after 50 s instead of 24 s (``control_plane_node_lost_seconds``).
          The memory that is reserved for Kubernetes depends on the host and the size
          of the cluster (``node_kube_reserved``). Unused images are removed when
          75 % of the disk is used.
        - 'Nodes - ``playbooks/explain_node.yml`` says why a node is NotReady, or
          was last time, with the evidence and what to do. It also works if the API
          or the host does not answer: `explain <docs/explain.md>`__.'
        - Output - With ``--diff``, a CustomResourceDefinition gets one line instead
          of its whole schema.
        - Output - ``--diff`` shows only the size of the collection's own programs.
        - 'Preflight - A first installation is refused if networks overlap, a route
          is missing, etcd would connect from another address, the kubelet would reserve
          all memory, or a mount or a sysctl is in the way. A running cluster gets
          a warning: `requirements <docs/requirements.md>`__.'
        - Preflight - There is a warning about distributions that are accepted but
          not tested. Debian 12 and 13 are tested.
        - Python packages - ``requirements.txt`` has ranges of versions, so that the
          collection can share an execution environment with others.
        - Reference - Plugins that only the collection's own roles need are marked
          with ``[INTERNAL]``.
        - 'Registries - ``container_runtime_registries`` takes credentials, CAs and
          client certificates of private registries and mirrors: `registries <docs/registries.md>`__.'
        - Restore - Without a quorum, a restore finishes more than a minute sooner.
          API servers that still wait for etcd 15 seconds after they were told to
          stop are killed.
        - 'Roles - Each role runs in a play of its own: `on which hosts <docs/roles.md>`__.'
        - 'Runs - They need fewer tasks and round trips: `performance <docs/performance.md>`__.
          Most tasks no longer write a line to the host''s system log.'
        - Runs - Workers and edge hosts that do not answer are skipped. The run finishes
          the others, and ends with exit code 4. Before, one unreachable worker stopped
          it. Run ``site.yml`` again when the host is back.
        - Sizing - `A new page <docs/sizing.md>`__ lists what clusters of 10, 80 and
          500 nodes need.
        - 'Smoke test - In large clusters, the smoke test checks a sample of the paths
          between nodes: 4,400 checks instead of 34,943 for 83 nodes.'
        - 'Stored formats - The state directory, the sealed state, hosts, backups,
          manifests and journals record the version of their format, and a release
          refuses what is newer than it knows. The first run adds a file to the state
          directory and to each host, without a restart: `stored formats <docs/formats.md>`__.'
        - Tenants - With ``disruption_budget``, each application gets its own budget,
          so a single broken pod no longer blocks all drains. Run ``apply_quotas.yml``
          to replace the old budgets, and again after you have deployed new applications.
        - 'Tenants - ``deployers`` names the groups, users and service accounts that
          may deploy in a tenant''s namespaces, without the right to change its quotas
          or policies: `tenants <docs/tenants.md#let-a-team-deploy>`__.'
        - Traefik - An instance can replace a second ingress-nginx (``ingress_nginx_controller``).
        - 'Traefik - New instances match prefixes as Kubernetes specifies, so ``/api``
          no longer gets ``/apiary``. Existing instances keep their routing, and ``site.yml``
          warns until you set ``ingress_traefik_path_matching``: `ingress <docs/ingress.md>`__.'
        - 'Troubleshooting - ``collect_evidence.yml`` writes journals, configuration
          and the state of the cluster to one archive, without secrets, and shows
          the worst findings first. It also works without the API: `collect evidence
          <docs/evidence.md>`__.'
        - Variables - Numbers and booleans that are given as text, with ``-e name=value``
          or in a survey of AWX, get the type of the variable. In your own project,
          `enable the callback <docs/awx.md#survey-answers>`__ ``plainkube.cluster.answers``.
        - Variables - There is a warning about a variable that begins with the name
          of a role and is not one of its inputs.
        - 'Workload audit - New rules find, among others, overlapping disruption budgets,
          NetworkPolicies that select no pod, passwords in manifests, and accounts
          that can read all Secrets: `all rules <docs/audit-rules.md>`__. If a job
          fails because of new findings, write a new baseline.'
        - 'Workload audit - The new rule ``namespace-policy-one-way`` reports namespaces
          whose NetworkPolicies cover only ingress or only egress. It only warns until
          you write a new baseline or set ``since: 1`` for it: `audit <docs/audit.md#start-with-a-baseline>`__.'
        - etcd - ``site.yml`` and ``verify_cluster.yml`` warn about a slow disk, frequent
          leader changes or a nearly full database, with the value and its limit.
      release_summary: "The first stable release. What you have written against a\
        \ release keeps working, and what you have stored opens:\n`the two promises\
        \ <docs/releases.md#what-stays-compatible>`__. It adds Kubernetes upgrades,\
        \ key rotation, hardening, monitoring,\nyour own applications, a twin for\
        \ disaster recovery, and AWX. New features that would change a running cluster\
        \ are off by default.\n\n**To upgrade** a cluster of version 0.3.0:\n\n1.\
        \ Read the breaking changes and security fixes below. Playbooks, roles and\
        \ variables keep working under their old names.\n2. If hosts install from\
        \ a mirror, run ``tools/artifacts pin``. If nodes pull images from your own\
        \ registry, copy the images again\n   with ``skopeo copy --all``.\n3. Check\
        \ the disks. Nodes keep up to 500 MiB of logs for each container, and control-plane\
        \ hosts 10 GB of audit logs.\n4. Run ``site.yml --check --diff``, and then\
        \ ``site.yml`` for all hosts, without ``--limit``, because it replaces the\
        \ CA that signs\n   the kubelets' certificates. It restarts all components,\
        \ one host at a time, and the API servers twice. Each edge host drops its\n\
        \   open connections once. Containers keep running, and Kubernetes is not\
        \ upgraded.\n5. Set ``plainkube_state_passphrase``, so that the hosts keep\
        \ an `encrypted copy of the keys <docs/state.md#the-sealed-state>`__."
      removed_features:
        - Dependencies - The collection no longer depends on ``ansible.posix`` and
          ``kubernetes.core``. If your own playbooks use them, install them yourself.
      security_fixes:
        - API access - A token with a line break at its end was shown in an error
          message. It is now accepted. Replace tokens that have reached a log in this
          way.
        - 'API access - ``insecure-skip-tls-verify: "false"`` in a kubeconfig, with
          quotes, turned the verification of the server off. It is now refused, as
          by kubectl. If you have such a kubeconfig, remove the quotes.'
        - Ansible - The collection no longer replaces parts of Jinja and Ansible.
          They also applied to other roles in the same playbook, whose templates were
          written to ``~/.ansible/tmp`` in clear text, even if they were encrypted
          with a vault. If a run was ever killed with SIGKILL, remove the directories
          ``ansible-local-*`` there.
        - Artifacts - When ``tools/artifacts`` builds from source, it checks every
          Go module against Go's public checksum database.
        - Audits - A gate could pass although it had checked less than it was asked
          to. The audits now fail for a namespace that does not exist, and ``ingress_audit_fail_on``
          fails without any Ingress. Correct the names, or remove them.
        - Certificates - The CA that signs certificates of kubelets could sign certificates
          for anybody for ten years. It is now limited to clients, and replaced every
          year. The first run replaces the old one.
        - Edge - The edge load balancer forwards traffic only to addresses in the
          inventory.
        - Flannel - Root on a worker could publish the tunnel of another node, and
          get or stop the packets for its pods. The API server refuses such changes.
        - Guard rails - ReplicaSets and ReplicationControllers that people create,
          and containers that they add to running pods, could bypass ``deny``. Run
          ``apply_guard_rails.yml`` to close this gap.
        - Logs - The audit log contains access to Secrets and containers by the cluster's
          own components too.
        - Mirrors - A mirror that never stops sending can no longer fill the disk
          of a host. A download ends at 1 GiB.
        - Nodes - Root on a worker could redirect the packets of other hosts, take
          the host name of another node, or give its node the labels of an ingress
          host and then read every Secret. The API server refuses such changes.
        - Output - With ``-vvv``, the SSH connection printed the keys that a run read
          from hosts to restore a lost state directory. If you kept the output of
          such a run, delete it, and rotate the keys if others could read it.
        - Pod network - In a dual-stack cluster, pods could send IPv6 packets with
          the address of their host, which NetworkPolicies always allow. Nodes drop
          them.
        - Pod network - Pods could send BGP and VXLAN packets to nodes, and so announce
          routes or inject packets with any source address. Nodes drop them.
        - Registries - Every user of a node could read passwords in ``container_runtime_extra_config``
          and in the URLs of mirrors, and ``--diff`` showed them. Now only root can
          read ``/etc/containerd``, and credentials in a URL are sent to their mirror.
          Change these passwords.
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
          Add host names to yours.
        - Traefik - Tenants could take over the requests of others, and of the cluster's
          health checks, with the names, priorities or entry points of Ingresses and
          routes. The admission policy ``plainkube-ingress-traefik`` refuses that.
          To stop tenants from using each other's host names, set ``ingress_traefik_reserved_hosts``.
        - Workload audit - An exemption with an empty ``names``, ``namespaces`` or
          ``kinds`` exempted every object, and a setting of the wrong type or an expression
          with text in double quotes hid findings. These are now refused, with the
          correction. An exemption that matches no finding is a warning.
        - Workload audit - The ClusterRole for audits in the documentation no longer
          includes permission to read Secrets. If you have created it, `apply the
          new one <docs/audit.md#permissions>`__.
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
          the firewall ports of each host in docs/firewall.md.'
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
