bugfixes:
  - >-
    Inventory - Hosts and clusters can have names that look like numbers or booleans, such as ``102``, ``1e3`` or ``true``. Before,
    kube-proxy did not start on such a host.
