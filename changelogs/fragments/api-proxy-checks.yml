---
minor_changes:
  - >-
    API proxy - Nodes check a healthy API server every two seconds instead of every second, which halves the load that
    these checks put on API servers and etcd. It can take a few seconds longer to notice one that has failed. Set
    ``api_proxy_check_interval`` to ``1s`` for the previous behavior.
