---
breaking_changes:
  - >-
    NetworkPolicies - A pod that a policy selects or admits starts one or two seconds later, and one that a policy selects does not start
    while kube-router is down on its node. Only pods with ``hostNetwork`` start while the API is down. After you restore a backup of an
    earlier release, run ``site.yml``. To start pods without waiting, set ``kube_router_closed_until_known: false``:
    `NetworkPolicies <docs/network-policy.md>`__.
security_fixes:
  - >-
    NetworkPolicies - A new pod was unrestricted for about a second, and for as long as kube-router was down. Its containers now start when
    its rules exist, and its allowed connections are no longer refused at first. The update is enough, and restarts no pod.
