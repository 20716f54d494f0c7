---
bugfixes:
  - >-
    ``make cluster`` no longer shows port 6443 for the local proxy of a cluster with another ``plainkube_api_port``.
breaking_changes:
  - >-
    api_proxy - The input ``api_proxy_port`` is gone. It moved the proxy, while the kubelet and the other clients kept
    connecting to ``plainkube_api_port``. Set that variable instead.
