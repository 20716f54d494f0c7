bugfixes:
  - >-
    Firewall - A firewall that was written from the documentation blocked DNS and the API for pods. The list of ports now has
    the traffic from pods, ICMPv6 and all tunnels, and there is a complete example for nftables: `firewalls <docs/firewall.md>`__.
  - >-
    Network - A restart of systemd-networkd cut the traffic between pods on different nodes. The new unit ``pod-routes`` restores
    the routes at once.
  - >-
    NetworkPolicies - The documentation said to allow the ingress controller by the address of its host, which blocks it. Allow
    the namespace ``plainkube-ingress`` instead.
  - >-
    Nodes - ``preflight_allow_swap`` and ``preflight_allow_cgroup_v1`` now also configure the kubelet, which refused to start
    on such hosts. Your own settings of the kubelet keep their effect.
  - >-
    Nodes - Pods got no grace period at a shutdown on hosts with ``unattended-upgrades`` or without ``dbus``. The next run
    installs ``dbus``, sets ``InhibitDelayMaxSec`` of systemd-logind, and restarts each kubelet once. Pods keep running.
