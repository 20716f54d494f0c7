bugfixes:
  - >-
    Inventory - Hosts and clusters can have names that look like numbers or booleans, such as ``102``, ``1e3`` or ``true``. Before,
    kube-proxy did not start on such a host.
  - >-
    Scheduler - Replicas spread over hosts in clusters in which not every worker has a ``plainkube_zone``. Before, they could all run on one
    host. The schedulers of these clusters restart once, and running pods stay where they are. If you label zones in another way than through
    the inventory, set ``control_plane_spread_constraints``.
  - >-
    DNS - CoreDNS starts on nodes that have no name server. It uses those of the other nodes, or answers only the names of the cluster.
  - >-
    Registries - A registry that is removed from ``container_runtime_registry_mirrors`` loses its files on the nodes. Before, its mirrors
    stayed in use.
minor_changes:
  - >-
    Registries - ``container_runtime_registries`` takes credentials, CAs and client certificates of private registries and mirrors:
    `registries <docs/registries.md>`__.
security_fixes:
  - >-
    Registries - Every user of a node could read passwords in ``container_runtime_extra_config`` and in the URLs of mirrors, and ``--diff``
    showed them. Now only root can read ``/etc/containerd``, and credentials in a URL are sent to their mirror. Change these passwords.
