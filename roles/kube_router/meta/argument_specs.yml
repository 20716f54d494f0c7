---
argument_specs:
  main:
    short_description: kube-router as a firewall between pods, as their network, or both
    description:
      - >-
        Runs kube-router on a node. With O(kube_router_firewall), it enforces NetworkPolicies with iptables and ipset, whatever the pod network is. With
        O(kube_router_routes), it is the pod network, and exchanges routes with the other nodes by BGP.
      - kube-proxy still handles Services. The roles C(network) and C(network_policy) use this role.
    options:
      kube_router_firewall:
        type: bool
        # +derived: "{{ plainkube_network_policy }}"
        description: Enforce NetworkPolicies.
      kube_router_routes:
        type: bool
        # +derived: "{{ plainkube_network == 'kube_router' }}"
        description: Exchange routes to pods by BGP.
      kube_router_as_number:
        type: int
        # +derived: "{{ plainkube_bgp_as_number }}"
        # +syntax: 1..4294967295
        description:
          - AS number of all nodes.
      kube_router_peers:
        type: list
        elements: dict
        # +derived: "{{ plainkube_bgp_peers }}"
        # +syntax: {"[].as_number": 1..4294967295, "[].address": address, "[].password": secret}
        description:
          - Routers outside of the cluster with which each node exchanges routes, as in C(plainkube_bgp_peers).
      kube_router_tunnel:
        type: str
        choices: [none, other_segments, all]
        # +derived: "{{ plainkube_bgp_tunnel }}"
        description:
          - Which packets between nodes use an IP-in-IP tunnel.
      kube_router_mtu:
        type: int
        # +derived: "{{ plainkube_pod_mtu }}"
        # +syntax: 0..65535
        description:
          - MTU of pods in bytes. With V(0), the MTU of the host's interface is used.
      kube_router_closed_until_known:
        type: bool
        default: true
        description:
          - >-
            Start the containers of a pod only when its NetworkPolicies are enforced. With V(false), a new pod is unrestricted for about a second, or for as
            long as kube-router is down.
      kube_router_sync_seconds:
        type: int
        default: 60
        # +syntax: 1..
        # +marks: [tuning]
        description:
          - Interval in seconds at which deleted rules are restored. Changes of pods and policies are applied immediately.
      kube_router_start_commands:
        type: list
        elements: str
        # With routes, the role network writes these files. kube-router completes the copy, which is then newer than the original and is kept.
        # +derived: >-
        # +  {{ ['/usr/sbin/nft -f /etc/plainkube/pods.nft', '/usr/bin/cp --update /etc/plainkube/kube-router.conflist /etc/cni/net.d/10-plainkube.conflist']
        # +     if kube_router_routes | bool else [] }}
        # +syntax: free
        # +marks: [not_installed]
        description:
          - Commands that run before each start of the process, such as those that prepare the network.
          - With O(kube_router_routes), they load the files of the role C(network).
      kube_router_start_files:
        type: list
        elements: path
        # +derived: "{{ ['/etc/plainkube/kube-router.conflist', '/etc/plainkube/pods.nft'] if kube_router_routes | bool else [] }}"
        # +syntax: {"[]": absolute_path}
        # +marks: [not_installed]
        description: Files that those commands read.
      kube_router_memory_limit:
        type: str
        default: 512M
        # +syntax: systemd_size?
        description:
          - Memory limit, in the syntax of systemd. kube-router stores all pods, namespaces, Services and policies of the cluster.
      kube_router_cpu_limit:
        type: str
        default: 100%
        # +syntax: systemd_cpu?
        description:
          - CPU limit, in percent of one CPU.
      kube_router_extra_arguments:
        type: dict
        default: {}
        # +syntax: {"{}": argument_name, ".*": line}
        description:
          - Further arguments of kube-router, as name to value.
          - An argument replaces the role's own of the same name.
          - V(peer-router-ips), V(peer-router-asns) and V(service-cluster-ip-range) are added to the role's own instead.
      kube_router_certificate_days:
        type: int
        # +derived: "{{ plainkube_certificate_days }}"
        # +syntax: 1..
        description: Lifetime of its certificates, in days.
