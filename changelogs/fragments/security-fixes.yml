---
security_fixes:
  - Artifacts - Checksums were accepted after a redirect to plain HTTP.
  - >-
    Certificates - A key in the file of ``log_shipping_certificate`` or ``log_shipping_ca`` was readable on every host, and ``--diff``
    printed it. **Replace that key.**
  - >-
    Git - The state directory, kubeconfigs and the key of ``export_monitoring`` could be committed. **Check your repository.**
  - Grants - A restore brought ended grants back. If you have restored in the last week, **end them again.**
  - >-
    Hosts - A host that was removed as lost could rejoin and get Secrets. Hosts that you removed earlier can still read nodes, Services and
    pods until their certificates expire: **run** ``rotate_keys``. Then delete the policy ``revoked-nodes``, if you have it.
  - >-
    Inventory - A forgotten variable file could open SSH and the API to all addresses, despite deletion protection. Settings in the wrong
    group, such as the ingress's allow list, were ignored.
  - >-
    Isolation - A namespace could get another's requests through a shared host name, a similar name or a freed LoadBalancer address. Tenants
    could reach each other and fill etcd, and applications started before their tenant's policies. New pods started before their
    NetworkPolicies, and node ports ignored ``loadBalancerSourceRanges``.
  - >-
    Logs - The audit log had pods' environments and arguments, and custom resources. The ingress and the edge logged query strings.
    **Delete older logs, and change exposed passwords and tokens.**
  - >-
    Reset - The former ``admin.conf`` worked in the next cluster. If you have reused a state directory, **run** ``rotate_keys``.
