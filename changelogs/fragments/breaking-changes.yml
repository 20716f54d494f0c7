---
breaking_changes:
  - >-
    Access - A `grant <docs/access.md>`__ that can write keeps its namespaces' pods from system priorities and control-plane hosts. A
    restore of etcd ends all grants: issue them again.
  - >-
    API servers - Extra arguments for authorization become entries of ``/etc/kubernetes/authorization.yml``, so kube-bench reports 1.2.6
    to 1.2.8. Control-plane hosts need port 10280 on loopback.
  - >-
    Applications - To `remove one <docs/applications.md>`__ that has volume claims or deletion hooks, list it with ``state: absent``.
    ``delete_data: true`` also deletes its claims and Secrets.
  - Audit - Without a baseline, ``namespace-policy-one-way`` counts like any other rule. If it fails your audit, write a baseline.
  - >-
    Ingress - The API refuses a new ``Exact`` path that Traefik would rank below a ``Prefix``. Find yours with ``audit_ingress``, and
    `correct them <docs/ingress.md>`__ before you create them again.
  - >-
    Load balancer - To give a freed address to another namespace within a day, `reserve it <docs/shared-addresses.md>`__, or set
    ``load_balancer_hold_hours: 0``.
  - >-
    Logs - A log server no longer gets the commands of ``kubectl exec``, proxied queries and the messages of refusals. Support bundles only
    have the logs of applications and the ingress with ``evidence_application_logs: true``, and the ingress only logs query strings with
    ``ingress_controller_log_queries: true``.
  - >-
    NetworkPolicies - Pods `wait for their rules <docs/network-policy.md>`__, so they may not start while kube-router or the API is down.
    ``kube_router_closed_until_known: false`` turns that off.
  - >-
    Reset - The next installation gets new CAs, so hand out its ``admin.conf``. To keep the old keys, also on new machines, add ``rebuild``
    to ``plainkube_accept_risks``.
  - >-
    Restore - A snapshot without a manifest needs the accepted risk ``no_manifest``, and a damaged member ``damaged_log`` (in the module,
    ``accept_damaged_log``). Name etcd hosts that have left the inventory in ``etcd_restore_lost_nodes``. After you
    `restore <docs/restore.md>`__ a backup of an earlier release, run ``site``.
  - >-
    Safeguards - Take the steps in the summary. The checks of variables also stop other playbooks, such as a restore. To turn a safeguard off, set
    ``plainkube_firewall``, ``plainkube_sealed_state`` or ``ingress_controller_https_redirect`` to ``false``.
  - >-
    Standby cluster - While production runs, ``activate_twin`` needs the accepted risk ``production_runs``. Name local claims without a
    backup in ``local_volumes_discard``.
  - >-
    Tenants - They get `limits on their objects <docs/tenants.md>`__, and neither system priorities nor control-plane hosts. Whoever
    applies them must be allowed to list Services and get admission policies.
