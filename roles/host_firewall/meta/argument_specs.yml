---
argument_specs:
  main:
    short_description: A host firewall that only accepts what the cluster and the site need
    description:
      - Loads an nftables table that drops all other incoming connections. If C(plainkube_firewall) is V(false), removes that table.
      - The rules follow from the components on each host and from the inventory. See C(docs/host-firewall.md).
    options:
      host_firewall_admin_networks:
        type: list
        elements: str
        default: [0.0.0.0/0, "::/0"]
        # +syntax: {"[]": network}
        description:
          - Addresses and networks that may connect to SSH and to the API, such as those of the controller, a bastion and administrators.
      host_firewall_client_networks:
        type: list
        elements: str
        default: [0.0.0.0/0, "::/0"]
        # +syntax: {"[]": network}
        description:
          - Addresses and networks that may connect to the API, the ingress, node ports and the services of the edge.
      host_firewall_pod_clients:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": network}
        description:
          - Addresses and networks outside the cluster that may connect to the addresses of pods, through your routers.
      host_firewall_routed_networks:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": network}
        description:
          - Networks whose packets the host may route, such as those of Docker or of virtual machines. They reach no pods.
      host_firewall_link_local:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": network}
        description:
          - Link-local addresses and networks that all pods may reach, such as the metadata service of a cloud.
      host_firewall_ports:
        type: list
        elements: dict
        default: []
        # +syntax: {"[].from[]": firewall_source, "[].port": port_range, "[].purpose": line}
        description:
          - What else may enter, for programs on the host, pods with C(hostNetwork) or a C(hostPort), and Services with external addresses.
        options:
          port:
            type: str
            description: A port such as V(9100), or a range such as V(7000-7010). Without it, all ports.
          protocol:
            type: str
            description: The protocol, V(tcp) by default.
            choices: [tcp, udp, sctp, icmp, ipip, gre, esp, vrrp, any]
          from:
            type: list
            elements: str
            description:
              - Addresses, networks, or the names V(hosts), V(etcd), V(control_plane), V(nodes), V(ingress), V(edge), V(pods), V(controller) and V(clients).
              - By default V(clients). Required without a port.
          purpose:
            type: str
            description: What it is for, as C(plainkube.cluster.explain_host) shows it.
