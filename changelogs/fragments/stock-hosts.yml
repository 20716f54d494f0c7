---
minor_changes:
  - >-
    Preflight - A first installation is refused if networks overlap, a route is missing, etcd would connect from another address, the
    kubelet would reserve all memory, or a mount or a sysctl is in the way. A running cluster gets a warning:
    `requirements <docs/requirements.md>`__.
  - >-
    Output - ``--diff`` shows only the size of the collection's own programs.
bugfixes:
  - >-
    Packages - The dry run and the first run failed on new hosts with empty package lists or without ``python3-apt``.
  - >-
    HAProxy - ``site.yml`` overwrote your configuration of HAProxy and keepalived. The cluster now has the units ``plainkube-api-proxy``,
    ``plainkube-edge`` and ``plainkube-edge-address``, with files in ``/etc/plainkube``. The next run moves existing hosts to them, one at
    a time. This cuts the open connections of each edge host once, so drain it first. Change the names of the units and of the sockets
    (``/run/<unit>/admin.sock``) in your monitoring.
  - >-
    Files - A file that the collection has not written is no longer overwritten. The run stops and names it.
  - >-
    Sysctls - A line in ``/etc/sysctl.conf`` could switch off forwarding on all nodes. The values that Kubernetes needs are now in
    ``/etc/sysctl.d/zz-plainkube.conf``. ``verify_cluster.yml`` checks the kernel's values, and ``site.yml`` restores them.
  - >-
    Edge - A service on the shared address could not start on the hosts that did not have the address.
  - >-
    State directory - Missing secrets were not taken back from the hosts if ``plainkube_control_plane_group`` was set.
