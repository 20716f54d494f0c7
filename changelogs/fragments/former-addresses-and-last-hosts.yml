bugfixes:
  - >-
    Load balancer - After the pool was off for a run, was changed and changed back, or moved from nodes to edge hosts, Services could
    get each other's addresses. Each one now gets its own back: `former addresses <docs/shared-addresses.md#former-addresses>`__.
  - >-
    Load balancer - The time to assign addresses no longer grows with the cube of their number.
  - >-
    Maintenance - Maintenance and upgrades interrupted the last working ingress host if the dead one had lost its pod or its Node. They
    also interrupted the last working worker if a cloud or Cilium had tainted the dead one. They now refuse both.
  - >-
    Ingress - ``site.yml`` replaced the pod of the last working ingress host while the other hosts were out of service. It now stops
    before that, unless ``plainkube_accept_risks`` has ``ingress``. An instance with only one host is updated as before.
  - >-
    Verification - If no ingress host had answered, the smoke test said that no ingress controller serves all namespaces.
  - >-
    Verification - After the restore of a backup from release 0.3, the smoke test could fail because of a namespace that was being
    deleted. It now waits for it.
