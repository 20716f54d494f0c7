---
breaking_changes:
  - |
    Tenants - ``site.yml`` applies ``plainkube_tenants``, or the inventory's ``quota_file``, before the applications, and reports and
    repairs their drift. Every tenant is isolated from the others, has limits on the number and size of its objects, and gets neither
    system priorities nor control-plane hosts. If that would cut something that is visibly in use, the run stops before any change, and
    prints the keys that keep it: `tenants <docs/tenants.md>`__.

    - Check that the inventory has your current document, or none. ``site.yml`` removes the settings of tenants that it lacks.
    - Add clients that the run cannot see to ``allow_from`` in the tenant's entry: those with an address in a Secret or an image, a
      Prometheus in another namespace, and hosts that connect to its pods.
    - Remove ``quota_confinement: auto``. The default is ``deny``, also for the module ``quota``.
    - Changes that others make to the tenants' quotas and policies are reverted without ``quota_force``. Move them into the document.
    - A user other than an administrator needs the permissions to list Services and to get admission policies.
  - |
    Grants - A grant with a role that can write keeps the pods of its namespaces from system priorities and control-plane hosts:
    `access <docs/access.md#grants>`__.

    - To confine the namespaces of a grant that is still valid, repeat the command that has issued it.
    - After a restore of etcd, issue the grants again that are still needed.
security_fixes:
  - >-
    Tenants - Unless its profile said otherwise, a tenant could connect to the pods of all others, and could fill etcd, which stops all
    writes. ``site.yml`` started applications without their tenants' quotas and policies. Run ``site.yml`` to close both.
  - >-
    Grants - A restore of etcd brought back grants that had been ended. It now ends all grants. If you have restored in the last week, list
    the grants and end those that must not be there.
minor_changes:
  - >-
    Grants - ``grant_access_role=plainkube:deployers`` gives a person exactly the rights of a tenant's deployers.
  - >-
    Tenants - A document needs no profiles, and ``allow_from`` and ``allow_to`` take ``tenant:NAME`` and ``namespace:NAME``.
bugfixes:
  - >-
    Tenants - With ``allow_from`` or ``allow_to``, every run reported a change, and the exceptions stayed in the cluster after the last one
    was removed from the profile.
