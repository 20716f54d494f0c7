---
breaking_changes:
  - >-
    Edge - A run refuses services and ingress instances with different settings for the PROXY protocol, and services
    with ``kind: tcp`` whose ingress instance trusts headers that clients can send. Change the settings that the
    message names, in `this order <docs/edge.md#client-addresses>`__.
  - >-
    Edge - ``X-Real-Ip``, ``Forwarded`` and headers with client certificates are removed from requests, because
    clients could pretend to be somebody else. If a proxy in front of the edge sets them, add its address to
    ``trusted_forwarders``.
  - >-
    Pod network - Pods on one host can no longer reach each other by IPv6 link-local addresses, broadcast or
    multicast, which bypassed NetworkPolicies. Give applications that find their peers by multicast a list of them.
  - >-
    Pod network - A run refuses ``network_kind`` or ``network_policy_enabled`` if they differ between hosts. Set them in
    ``group_vars/all.yml``.
minor_changes:
  - >-
    HTTP proxy - ``plainkube_http_proxy`` sets the proxy through which hosts download artifacts and pull images:
    `how <docs/proxy.md>`__.
security_fixes:
  - >-
    Edge - The edge load balancer forwards traffic only to addresses in the inventory.
  - >-
    Flannel - Root on a worker could publish the tunnel of another node, and get or stop the packets for its pods.
    The API server refuses such changes.
  - >-
    Pod network - Pods could send BGP and VXLAN packets to nodes, and so announce routes or inject packets with any
    source address. Nodes drop them.
  - >-
    Pod network - In a dual-stack cluster, pods could send IPv6 packets with the address of their host, which
    NetworkPolicies always allow. Nodes drop them.
bugfixes:
  - >-
    Firewall - If a reload of a host's firewall deletes all packet filter rules, the new unit ``packet-rules``
    restores those of the cluster within seconds. ``site.yml`` warns about nodes with such a firewall.
