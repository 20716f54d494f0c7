---
major_changes:
  - >-
    Applications - Charts are installed as Helm releases, with hooks, ``lookup`` and generated passwords. A chart that the cluster already
    has stays rendered until you set ``helm_release``. The keys ``rollback``, ``username``, ``password``, ``pod_security`` and ``early`` are
    new: `applications <docs/applications.md>`__.
  - >-
    Availability - A frozen or half-connected host costs seconds. API servers reach etcd through an HAProxy on their own host
    (``plainkube-etcd-proxy``, port 2378 on loopback), and all proxies close their connections to a peer that no longer answers. Traefik
    tries another pod after 1 s instead of 5 s, and NGINX after 2 s instead of 60 s: `sick hosts
    <docs/troubleshooting.md#a-host-is-sick>`__.
  - >-
    Networking - Three hosts are enough for addresses that survive the loss of one. ``plainkube_api_address`` and
    ``plainkube_ingress_address`` move between nodes. Without edge hosts, nodes also serve ``plainkube_load_balancer_addresses``, with TCP
    and UDP: `shared addresses <docs/shared-addresses.md>`__.
  - >-
    Options - If you turn an option off, the next run removes its services, files, certificates and API objects, closes its ports, and keeps
    your data. The DNS cache, the storage provisioner and a keepalived of an earlier release run on, with a warning, until you name them in
    ``plainkube_remove_kept``: `options <docs/options.md>`__.
  - >-
    Procedures - Upgrades, maintenance and removals refuse to interrupt the last working worker, ingress host or edge host. After each host,
    they wait until a new pod starts and every workload has its ready pods again. ``plainkube_accept_risks`` overrules them: `hosts
    <docs/hosts.md#before-and-after-each-host>`__.
minor_changes:
  - >-
    Access - Profiles of tenants have ``allow_from`` and ``allow_to``. OpenID providers have nested claims for groups and
    ``user_cluster_roles``. ``grant_access_end`` takes several names.
  - >-
    AWX - Templates offer a limit and a dry run, and surveys show defaults. Jobs have Helm and kubectl, warn about files that they lose, and
    leave the archive of evidence on a control-plane host. The setup has ``awx_setup_update_secrets`` and ``awx_setup_update_project``,
    stays within its organization, and fails if the inventory cannot be imported.
  - >-
    Command line - ``true`` and ``false`` work as INI files and ``-e`` give them. Playbooks refuse words of ``-e`` that Ansible would drop,
    and a near miss of one of their inputs. ``-e upgrade_rollback=true`` used to go forward.
  - >-
    Distributions - The hardening accepts Ubuntu and the RHEL family, without a claim about their benchmarks. needrestart and NetworkManager
    are told to leave the cluster alone. Preflight names packages that are too old, and accepts one that provides a required name:
    `distributions <docs/distributions.md>`__.
  - >-
    Drills - ``etcd-leader-frozen`` and ``api-server-frozen`` are new, and experiments can ``freeze`` units. ``etcd-member-cut-off`` and
    ``zone-lost`` have stricter limits. A drill waits until the workloads that it has hit have their ready pods again.
  - >-
    Installation - ``site.yml`` tries the connections to a new host before it changes anything, and names firewalld or ufw with their
    commands. ``make cluster`` checks the machine before it creates a lab, and copes with swap, kernel modules and Docker's firewall.
  - >-
    Monitoring - New alerts cover the units of all components and lost logs. ``kube_monitoring_heartbeat_url`` tells an outside service that
    monitoring works, and procedures silence the alerts of their host.
  - >-
    Networking - With your own pod network, ``plainkube_kube_proxy: false`` leaves kube-proxy out. flannel needs no compiler. The condition
    of a LoadBalancer Service says if it has no ready endpoint, and names each field that cannot be honoured.
  - >-
    Nodes - containerd reads ``/etc/containerd/conf.d``, and ``container_runtime_drop_ins`` writes files there, for example for `further
    runtimes <docs/runtimes.md>`__. ``plainkube_iscsi_clients`` prepares nodes for storage such as Longhorn. Cluster DNS tolerates the taint
    of an external cloud provider.
  - >-
    Output - The summary lists hosts with the same change together, and ``--diff`` has one line for what no variable changes. The dry run of
    a procedure ends with its plan. With ``plainkube_fail_on_drift``, a dry run fails if it would change something: `drift
    <docs/configuration.md#detect-drift>`__.
  - >-
    Procedures - Maintenance restarts the collection's services that still use a replaced library. An edge host hands over its shared
    addresses before it is interrupted. ``remove_node.yml`` removes several lost hosts together, and their attached volumes move at once.
  - >-
    Speed - ``site.yml`` leaves a host out of the plays that have nothing to do there, so a play may print ``no hosts matched``. With
    ``-v``, it shows why a host enters a play. A new host downloads its artifacts while it installs packages.
  - >-
    Tests - ``make check`` runs the quick tests without root or Go. ``make faults`` goes on where it stopped, always includes the long cases
    and old releases of etcd, and `records its passes <docs/support.md#fault-tests>`__.
  - >-
    Twin - A refresh names the claims, workloads and webhooks that would not come up.
