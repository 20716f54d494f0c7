---
minor_changes:
  - >-
    Names - Playbooks have underscores instead of hyphens, and you can import each of them from the installed collection,
    such as ``plainkube.cluster.verify_cluster``. The role ``dns_cache`` is ``node_dns``, ``tenancy`` is ``quota``, and
    ``audit`` is ``workload_audit``, also in the names of variables. Some results of modules, filters and derived variables
    have successors too. The old names keep working, with a warning: `the list <docs/releases.md#old-names>`__.
  - >-
    Reference - Plugins that only the collection's own roles need are marked with ``[INTERNAL]``.
