---
security_fixes:
  - >-
    Hosts - A host that was removed as lost joined again when it started, and got pods and their Secrets. API servers now
    `refuse the certificates <docs/hosts.md#a-removed-host-starts-again>`__ of every host that is not a member, also after a restore.
    Hosts that were removed before the upgrade lose only their kubelet's access. Their other certificates can read nodes, Services
    and pods until they expire, or until you run ``rotate_keys.yml``.
  - >-
    Reset - After a reset and a new installation, the former ``admin.conf`` was still an administrator. The new cluster now gets new
    CAs. If you have reused a state directory with an earlier release, run ``rotate_keys.yml``.
  - >-
    Load balancer - The address of a deleted Service went to any namespace at once, with the requests of its clients. It is now
    `held for its namespace <docs/shared-addresses.md#held-addresses>`__ for a day.
breaking_changes:
  - >-
    Hosts - API servers get their authorizers from ``/etc/kubernetes/authorization.yml``. Your extra arguments ``authorization-mode``
    and ``authorization-webhook-*`` become entries of that file. kube-bench does not read it, and reports the checks 1.2.6 to 1.2.8.
    The upgrade issues the hosts' client certificates again. Delete the policy ``revoked-nodes``, if you have applied it.
  - >-
    Reset - After a reset, hand out the new ``admin.conf``. To keep the CAs, give the next ``site.yml`` the accepted risk ``rebuild``.
  - >-
    Load balancer - To move an address to another namespace, reserve it for that one, or set ``load_balancer_hold_hours: 0``.
