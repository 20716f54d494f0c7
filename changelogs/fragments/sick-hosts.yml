---
major_changes:
  - >-
    Availability - A frozen or half-connected host costs seconds. API servers reach etcd through an HAProxy on their own host
    (``plainkube-etcd-proxy``, port 2378 on loopback), and all proxies close their connections to a peer that no longer answers. If all
    peers fail their checks, all are tried: `operations <docs/troubleshooting.md#a-host-is-sick>`__. The next ``site.yml`` restarts the API
    servers one at a time. It also restarts the pool's HAProxy once, which ends its connections.
minor_changes:
  - >-
    Availability - Traefik tries another pod after 1 s instead of 5 s, up to five times, and NGINX after 2 s instead of 60 s. The next
    ``site.yml`` replaces Traefik's pods, one host at a time.
  - >-
    Drills - ``etcd-leader-frozen`` and ``api-server-frozen`` are new, and experiments can ``freeze`` units. ``etcd-member-cut-off`` and
    ``zone-lost`` have stricter limits. A drill waits until the workloads that it has hit have their ready pods again.
bugfixes:
  - >-
    With the pool's HAProxy stopped, an edge host kept the addresses of Services, and other listeners answered for them.
  - >-
    When the second last edge host was removed, the shared address was away for three seconds.
