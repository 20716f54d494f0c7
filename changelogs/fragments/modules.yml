---
breaking_changes:
  - >-
    Modules - ``artifacts`` returns ``artifacts`` instead of ``items``, ``etcd_snapshot_info`` returns ``entries``
    instead of ``keys``, and ``etcd_migrate`` returns ``key_count`` instead of ``keys``. Templates could not access
    the old names.
  - >-
    Modules - ``etcd_restore`` no longer has the state ``known``. Use ``etcd_restore_info``. In ``authorities``, the
    option ``signer`` replaces ``issuer`` of an authority. In ``health``, use ``source`` with the types ``http``,
    ``tcp`` or ``dns`` instead of the type ``dial``.
removed_features:
  - >-
    Filters - ``topology``, ``address_in``, ``ingress_instances``, ``network_traits`` and ``node_labels`` were removed.
    Their results are in `one variable <docs/reference/lookup-facts.md>`__, which also replaces most derived variables:
    in your own playbooks, change ``cluster_topology`` to ``cluster_facts.topology``, and so on.
  - >-
    Modules - ``verify_network_policy`` was removed. ``verify_workload`` with ``network_policies: true`` makes the same
    test, together with its own.
  - >-
    Roles - ``node_base`` was removed, because each role installs its own binaries and certificates.
    ``node_certificate_days``, ``kube_proxy_certificate_days``, ``network_certificate_days`` and
    ``kube_router_certificate_days`` replace ``node_base_certificate_days``. The filters ``ingress_leftovers`` and
    ``ingress_listens`` were removed without a replacement.
