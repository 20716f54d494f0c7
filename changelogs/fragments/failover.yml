bugfixes:
  - >-
    Availability - A sick etcd member no longer makes the proxies close working connections to the API servers, which failed writes for up
    to 16 s. Each API server prefers the member on its own host, and a busy server has more time for a check. The API servers restart one
    at a time for this change: `a host is sick <docs/troubleshooting.md#a-host-is-sick>`__.
  - >-
    Maintenance - After an update of HAProxy or its libraries, an API server ends its requests and restarts together with its proxy to
    etcd. The proxy's restart failed writes.
  - >-
    Shared addresses - With a large pool, hosts that were off made all addresses flap, and some had two holders. Nodes now keep fewer
    packets for a neighbour that does not answer. The addresses after the pool's first 16 are spread over the nodes, so the update moves
    most of these once, which breaks their open connections: `shared addresses <docs/shared-addresses.md>`__.
  - >-
    Drains - The time for a drain's rounds and for the plans of upgrades and maintenance no longer grows with the square of pods and hosts.
  - >-
    Custom resources - The proxy to etcd limited a cluster to about 1,930 served versions of CRDs. It now allows a third of
    ``control_plane_open_files``, which is about 21,000. New alerts warn about this limit, the connections of all other proxies, open files,
    the table of tracked connections and a pool without free addresses: `limits <docs/sizing.md#limits>`__.
  - >-
    Restore - If a backup was older than the pods of the ingress, all hosts replaced them at once, and after a key rotation they started
    with the former CA. Ingress hosts now take turns, and the dry run names the pods that stop: `restore <docs/restore.md>`__.
