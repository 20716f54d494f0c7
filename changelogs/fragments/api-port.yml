---
bugfixes:
  - >-
    Lab - ``make cluster`` no longer shows port 6443 for the local proxy of a cluster with another ``plainkube_api_port``.
