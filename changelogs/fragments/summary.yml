---
release_summary: |-
  The `safeguards <docs/options.md>`__ are now on by default, also in existing clusters: the host firewall, basic hardening, deletion
  protection, the encrypted state backup, and the isolation of tenants.

  **To upgrade from 1.2:**

  1. **Give the control node Python 3.15.** In a checkout, run ``make dev``. Otherwise, delete your virtual environment and
     `install again <docs/install.md>`__, with ``ansible-galaxy --force``. Both bring ansible-core 2.22 and ``pynacl``. Builds from source
     need Go 1.27. For `AWX <docs/awx.md>`__, rebuild and push the execution environment before you update the project.
  2. **Replace the removed names** in the table below.
  3. **Move settings from** ``-e`` **into the inventory**, or pass them to every playbook. That includes
     ``plainkube_deletion_protection: false``, which the cluster no longer remembers.
  4. **Declare what must keep working.** The run cannot see what is idle.

     - `Firewall <docs/host-firewall.md>`__: add metrics collectors, ping, your load balancer's checks of port 10256, and pods that need
       SSH or etcd, such as AWX, to ``host_firewall_ports``. Set ``host_firewall_pod_clients`` for networks that reach pods by BGP or eBPF,
       ``host_firewall_routed_networks`` for other containers, and ``host_firewall_link_local`` for a cloud's metadata service.
     - Node ports: add their clients to the Service's ``loadBalancerSourceRanges``, if it has any.
     - `Hardening <docs/hardening.md>`__: the kernel modules of rare protocols and file systems need ``host_hardening_skip``.
     - `Tenants <docs/tenants.md>`__: the ``site`` playbook now applies ``plainkube_tenants`` or ``quota_file``, and reverts whatever
       differs. Bring that document up to date, and add outside clients, such as Prometheus, to ``allow_from``.
     - `Ingress <docs/ingress.md>`__: Traefik redirects the host names under ``tls`` to HTTPS, unless the Ingress has the annotation
       ``plainkube.io/plain-http: "true"``. A load balancer that ends TLS must be in ``trusted_proxies`` and send ``X-Forwarded-Proto``.
       List host names that namespaces will share in ``ingress_controller_reserved_hosts``.
     - `DNS <docs/dns.md>`__: pods lose search domains that have a wildcard record. Use full names, and remove such domains from
       ``node_search_domains``.
     - Units no longer inherit systemd's ``DefaultEnvironment=``. Only containerd and the backups keep its proxy. Give others a drop-in.
     - The `audit log <docs/logs.md>`__ omits the contents of most objects, unless ``control_plane_audit_rules`` asks for them.

  5. **Review your** ``*_extra_config``. A mapping is now `merged <docs/configuration.md>`__ with the role's instead of replacing it. In
     containerd's TOML, put each key below its table.
  6. **Prepare local volumes**, if you have them.

     - Nodes `back them up <docs/volumes.md>`__ to your backup server. Make room there, let all nodes reach it, and give nodes without etcd
       their own account. Databases need a dump or hooks. To skip a claim, annotate it with ``backup.plainkube.io/skip: "true"``.
     - A volume `stays <docs/storage.md>`__ for seven days after its claim is deleted. Check the free space, or set
       ``local_storage_reclaim_policy: Delete``.
     - With the mount option ``prjquota``, sizes are enforced. Raise those that are too small, or set ``local_storage_enforce_sizes: false``.

  7. **Run** ``site`` with all your variable files and without ``--limit``, first with ``--check --diff``.
  8. **Copy the file** ``passphrase`` from the `state directory <docs/state.md>`__ to a safe place, unless you have set
     ``plainkube_state_passphrase``. A second control node needs it in that variable. If you keep the directory in Git, append ``!*`` to
     its new ``.gitignore``.
  9. **Finish what applies to you**, and take the bold steps under *Security fixes*.

     - Standby cluster: run ``refresh_twin``, and let the control node or the standby reach production's API.
     - AWX: run ``configure_awx`` again. Your own project first needs a ``status.yml`` that imports ``plainkube.cluster.status``.
     - Cron or CI: set ``PLAINKUBE_REGULAR_RUN=true`` for the scheduled ``site``, or the alert ``RegularRunMissing`` fires.
     - Grants: issue the valid ones again, to keep their namespaces from system priorities and control-plane hosts.
     - Replace pods that still have a wildcard search domain.

  **The first run can stop** before it changes anything. Its message has the fix. It stops for:

  - anything in use that a safeguard would cut, such as a port, a tenant's client or a host name that namespaces share;
  - a variable that the last run had and this one lacks, or one that is `set for the wrong hosts <docs/inventory.md>`__;
  - an extra variable that the playbook does not use (list your own in ``plainkube_foreign_variables``), or a word of ``-e`` without ``=``;
  - an extra setting that is empty or turns a safeguard off, such as ``authorization-config``;
  - a directory below ``/tmp`` or ``/run``, or one that overlaps with another or is otherwise unsafe;
  - a `file <docs/files.md>`__ that is not UTF-8, or has several byte order marks or JSON documents;
  - an invalid or duplicate registry name, or a password with a line break;
  - backends, Ingresses, Secrets or middlewares whose names the ingress controller would confuse, or a missing middleware.

  A link of yours that has a program's name in ``/usr/local/bin`` or ``/opt/cni/bin`` stops the run later.

  **The run restarts** etcd and the API servers one at a time, the controller managers, schedulers and kubelets, and the units
  ``node-routes``, ``plainkube-node-pool`` and ``plainkube-name-servers``. It replaces the collection's own pods, such as CoreDNS and the
  ingress controller. Without a load balancer in front, open connections to the ingress break, and a single ingress host is down meanwhile.
  Your containers keep running. The run also restarts log shipping, Prometheus and its helpers, programs that have ``*_extra_config``,
  and units on hosts with ``DefaultEnvironment=``. The dry run lists the units that will restart.
