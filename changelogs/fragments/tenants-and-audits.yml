---
minor_changes:
  - >-
    Tenants - With ``disruption_budget``, each application gets its own budget, so a single broken pod no longer
    blocks all drains. Run ``apply_quotas.yml`` to replace the old budgets, and again after you have deployed new
    applications.
  - >-
    Workload audit - New rules find, among others, overlapping disruption budgets, NetworkPolicies that select no
    pod, passwords in manifests, and accounts that can read all Secrets: `all rules <docs/audit-rules.md>`__. If a
    job fails because of new findings, write a new baseline.
security_fixes:
  - >-
    Guard rails - ReplicaSets and ReplicationControllers that people create, and containers that they add to running
    pods, could bypass ``deny``. Run ``apply_guard_rails.yml`` to close this gap.
  - >-
    Workload audit - The ClusterRole for audits in the documentation no longer includes permission to read Secrets.
    If you have created it, `apply the new one <docs/audit.md#permissions>`__.
bugfixes:
  - >-
    Tenants - ``apply_quotas.yml`` waits until Kubernetes has counted the current usage, because a new quota is
    ignored until then.
  - >-
    Tenants - A namespace that still has workloads, volume claims, Secrets, ConfigMaps or custom resources is never
    deleted, whatever ``quota_delete_namespaces`` is. Before, a typing mistake in the tenants document could delete a
    namespace with its data. To delete one, the run needs the `permission to list these <docs/tenants.md#permissions>`__.
  - >-
    Workload audit - ``audit_workloads.yml`` no longer fails on a new cluster because of the collection's own
    objects.
