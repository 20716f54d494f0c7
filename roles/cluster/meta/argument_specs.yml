---
argument_specs:
  main:
    short_description: The variables of a cluster, validated
    description:
      - All variables of a cluster that you can set, in one place. The role validates them, and derives what all other roles need. It changes no host.
      - All mistakes in an inventory are reported at once, before anything changes.
    # +syntax: checked_elsewhere
    options:
      plainkube_cluster_name:
        description:
          - Name of the cluster. It is used for the state directory, the subjects of the CAs and the kubectl context.
          - Destructive playbooks ask for it as a confirmation.
        type: str
        default: plainkube
      plainkube_kubernetes_version:
        description:
          - Kubernetes release, including the patch number, such as V(1.37.3). The releases from 1.35 to 1.37 in the catalogue are supported.
          - If empty, a running cluster keeps its releases of Kubernetes, etcd and containerd, and C(site.yml) shows newer ones.
            A new cluster gets the newest release.
          - A newer patch release needs only its number. Its checksums are then pinned in O(plainkube_checksums_file).
        type: str
        default: ""
        # +marks: [one_run]
      plainkube_versions:
        description:
          - Releases of components, by name, if you do not want those that were tested with the Kubernetes release.
          - Unsupported releases are refused.
        type: dict
        default: {}
      plainkube_etcd_group:
        description: Inventory group of the etcd members, which are 1, 3, 5 or 7 hosts. They can be the control-plane hosts or others.
        type: str
        default: etcd
      plainkube_control_plane_group:
        description: Inventory group of the hosts that run the API server, the controller manager and the scheduler.
        type: str
        default: control_plane
      plainkube_workers_group:
        description:
          - Inventory group of the hosts that run workloads.
          - A control-plane host gets a taint, unless it is in this group too.
        type: str
        default: workers
      plainkube_ingress_group:
        description:
          - Inventory group of the nodes on which the ingress controller serves ports 80 and 443.
          - If there is no such group, or it is empty, no ingress controller is installed.
        type: str
        default: ingress
      plainkube_edge_group:
        description: Inventory group of the load balancers in front of the cluster. Optional.
        type: str
        default: edge
      plainkube_monitoring_group:
        description: Inventory group of the hosts that run Prometheus, inside or outside the cluster. Only used with O(plainkube_monitoring).
        type: str
        default: monitoring
      plainkube_address:
        description: IPv4 address at which the other hosts of the cluster reach this host. Per host.
        type: str
        # +derived: "{{ ansible_host | default(inventory_hostname) }}"
      plainkube_address_ipv6:
        description:
          - >-
            IPv6 address at which the other hosts of the cluster reach this host, on the same interface as O(plainkube_address). Required on every node if
            O(plainkube_pod_cidr_ipv6) is set. Per host.
        type: str
        default: ""
      plainkube_zone:
        description:
          - >-
            Failure domain of a host, such as a room, a rack or a site. It becomes the label C(topology.kubernetes.io/zone), which Kubernetes uses to spread
            pods. Per host.
        type: str
        default: ""
      plainkube_node_labels:
        description: Labels of a node, as a mapping of keys to quoted values. Per host or group.
        type: dict
        default: {}
      plainkube_node_taints:
        description: Taints of a node. Per host or group.
        type: list
        elements: dict
        default: []
        options:
          key:
            description: The taint's key.
            type: str
            required: true
          value:
            description: The taint's value.
            type: str
          effect:
            description: What happens to pods that do not tolerate the taint.
            type: str
            required: true
            choices: [NoSchedule, PreferNoSchedule, NoExecute]
      plainkube_pod_cidr:
        description:
          - Network from which pods get their addresses. It must not overlap with the service network or the addresses of the hosts.
          - It cannot be changed later.
        type: str
        default: 10.244.0.0/16
        # +syntax: no_netmask
      plainkube_node_cidr_size:
        description: Prefix length of the part of O(plainkube_pod_cidr) that each node gets. It cannot be changed later.
        type: int
        default: 24
      plainkube_service_cidr:
        description:
          - Network from which Services get their addresses. The first address is that of the API, the tenth that of cluster DNS.
          - It cannot be changed later.
        type: str
        default: 10.96.0.0/16
        # +syntax: no_netmask
      plainkube_pod_cidr_ipv6:
        description:
          - >-
            Network from which pods get an IPv6 address, in addition to the one from O(plainkube_pod_cidr). If this and O(plainkube_service_cidr_ipv6) are
            set, the cluster is dual-stack. Otherwise, it does not use IPv6.
          - It cannot be set, changed or removed later.
        type: str
        default: ""
      plainkube_node_cidr_size_ipv6:
        description: Prefix length of the part of O(plainkube_pod_cidr_ipv6) that each node gets. It cannot be changed later.
        type: int
        default: 64
      plainkube_service_cidr_ipv6:
        description:
          - Network from which Services get an IPv6 address if they request one, from /108 to /120.
          - It cannot be changed later.
        type: str
        default: ""
      plainkube_cluster_domain:
        description: DNS domain of Services. It cannot be changed later.
        type: str
        default: cluster.local
      plainkube_api_port:
        description: Port of the API servers, and of the local proxy on 127.0.0.1 of each node.
        type: int
        default: 6443
      plainkube_api_address:
        description:
          - Free IPv4 address in the network of the control-plane hosts, at which one of them serves the API. See C(docs/shared-addresses.md).
          - It is added to the certificates of the API servers. Kubeconfigs for people use it, unless O(plainkube_api_names) has an entry.
        type: str
        default: ""
      plainkube_api_names:
        description:
          - Additional DNS names and addresses at which clients reach the API, for example those of a load balancer.
          - >-
            They are added to the certificates of the API servers. The admin kubeconfig uses the first one, unless the API is a service of the edge load
            balancer.
        type: list
        elements: str
        default: []
      plainkube_oidc_providers:
        description: OpenID providers whose ID tokens the API accepts. A change restarts the API servers, one at a time. See C(docs/access.md).
        type: list
        elements: dict
        default: []
        options:
          issuer_url:
            description: The provider's URL with https://, exactly as in the claim C(iss) of its tokens.
            type: str
            required: true
          audiences:
            description: Client IDs, one of which a token must be issued for.
            type: list
            elements: str
            required: true
          ca:
            description: PEM text of the CAs for the provider's certificate. By default, the CAs that the control-plane hosts trust.
            type: str
          username_claim:
            description: Claim with the name of the user. V(sub) by default.
            type: str
          username_prefix:
            description: Text that the cluster puts before the name of a user. V(oidc:) by default. Each provider needs its own.
            type: str
          groups_claim:
            description: Claim with the groups of the user. V(groups) by default. Dots lead into a nested claim. If empty, users have no groups.
            type: str
          groups_prefix:
            description: Text that the cluster puts before the name of a group. V(oidc:) by default. Each provider needs its own.
            type: str
          required_claims:
            description: Claims that a token must have, each with its value as text.
            type: dict
          cluster_roles:
            description: ClusterRoles, each with a list of the provider's groups that have it in the whole cluster. Write groups without the prefix.
            type: dict
          user_cluster_roles:
            description: The same for single users, each with the value of C(username_claim), for a provider that sends no groups.
            type: dict
      plainkube_artifact_source:
        description:
          - >-
            Where hosts get binaries and image archives. With V(upstream), they download from each publisher. With V(push), the controller sends the files in
            O(plainkube_artifact_folder). An C(http://), C(https://) or C(file://) address is a mirror that the playbook C(fill_mirror) filled.
          - >-
            Checksums are always verified. They never come from the mirror, but from the catalogue, O(plainkube_checksums_file),
            O(plainkube_artifact_checksums) and the controller's O(plainkube_artifact_folder).
        type: str
        default: upstream
        # +marks: [not_installed]
      plainkube_artifact_folder:
        description:
          - Folder on the controller that the playbook C(fill_mirror) fills.
          - Its checksums are trusted, so make sure that nobody else can write to it.
        type: path
        # +derived: "{{ lookup('env', 'HOME') }}/.cache/plainkube/mirror"
        # +marks: [not_installed]
      plainkube_artifact_checksums:
        description:
          - SHA-256 checksums of release files by name, version and architecture. They override those in the catalogue and in O(plainkube_checksums_file).
          - They also add patch releases for which a number is not enough. See C(docs/upgrade.md).
        type: dict
        default: {}
      plainkube_checksums_file:
        description:
          - File on the controller in which runs pin the checksums that the catalogue lacks. Keep it in version control.
          - If empty, it is C(plainkube-checksums.txt) beside the first inventory.
        type: str
        default: ""
        # +marks: [not_installed]
      plainkube_image_source:
        description: Where nodes get container images. V(registry) pulls them, V(archive) imports them from O(plainkube_artifact_source).
        type: str
        choices: [registry, archive]
        default: registry
      plainkube_http_proxy:
        description:
          - >-
            HTTP proxy of your site, as C(http://host:port) or C(http://user:password@host:port). Hosts download artifacts and pull images through it, and
            the controller reads checksums through it. Keep a password in a vault.
          - The package managers of the hosts and your pods have their own settings for a proxy. See C(docs/closed-network.md).
        type: str
        default: ""
      plainkube_no_proxy:
        description:
          - >-
            Domains, addresses and networks that are reached without O(plainkube_http_proxy), such as those of your mirror and your registries.
            Loopback addresses, pods and Services always are.
        type: list
        elements: str
        default: []
      plainkube_state_dir:
        description:
          - Folder on the controller for the keys of the CAs, shared secrets and the admin kubeconfig. Readable only for its owner.
          - Anybody who has it controls the cluster. Keep a copy in a safe place.
          - With O(plainkube_state_passphrase), each run restores it from the cluster, so it does not need to be permanent.
        type: path
        # +derived: "{{ lookup('env', 'HOME') }}/.plainkube/{{ plainkube_cluster_name }}"
        # +marks: [not_installed]
      plainkube_sealed_state:
        description:
          - Whether each etcd host and each backup has a copy of O(plainkube_state_dir), encrypted with O(plainkube_state_passphrase).
          - Without it, a backup can only be restored with the state directory, and the controller keeps no copy of a backup.
        type: bool
        default: true
      plainkube_state_passphrase:
        description:
          - >-
            The passphrase of the sealed state and of the controller's copies of backups. If empty, the first run writes one to the file C(passphrase) in
            O(plainkube_state_dir). Required if runs start without the files of previous runs, as in AWX.
          - >-
            Create it with C(openssl rand -hex 32). Weak passphrases are refused. Keep it in a vault, and a copy in a place that survives the loss of the
            cluster and the controller.
        type: str
        default: ""
      plainkube_state_former_passphrase:
        description:
          - >-
            The previous passphrase, for the first run after you changed O(plainkube_state_passphrase). This run encrypts the state again and removes the old
            copies.
        type: str
        default: ""
        # +syntax: secret
        # +marks: [one_run]
      plainkube_backup_repository:
        description:
          - >-
            Where backups of etcd are stored, in the syntax of restic, for example C(s3:https://host/bucket/folder), C(sftp:user@host:/folder) or
            C(rest:https://host/folder). A folder must be the same file system on all etcd hosts. If empty, each etcd host keeps a few snapshots.
        type: str
        default: ""
      plainkube_backup_password:
        description: Password that encrypts the backups. Keep it in a vault, and a copy in a place that survives the loss of the cluster and the controller.
        type: str
        default: ""
      plainkube_backup_environment:
        description:
          - Environment variables for the server of the repository, such as C(AWS_ACCESS_KEY_ID) and C(AWS_SECRET_ACCESS_KEY). Keep the values in a vault.
        type: dict
        default: {}
        # +syntax: {".*": secret}
      plainkube_twin_of:
        description: Name of the cluster whose twin this one is. Until it is activated, C(site.yml) applies no applications. See C(docs/twin.md).
        type: str
        default: ""
      plainkube_twin_repository:
        description: The C(plainkube_backup_repository) of that cluster. It is only read.
        type: str
        default: ""
        # +marks: [not_installed]
      plainkube_twin_password:
        description: The C(plainkube_backup_password) of that cluster.
        type: str
        default: ""
        # +marks: [not_installed]
      plainkube_twin_environment:
        description: Environment variables for the server of its repository. Use an account that can only read.
        type: dict
        default: {}
        # +syntax: {"{}": environment_name, ".*": secret}
        # +marks: [not_installed]
      plainkube_parent_ca:
        description: Whether your own CA signs the CA of the cluster, when that is created or rotated. See C(docs/certificates.md).
        type: bool
        default: false
      plainkube_certificate_days:
        description: Lifetime in days of the certificates that the controller issues. A run renews them when less than a third is left.
        type: int
        default: 365
      plainkube_kubelet_certificate_minutes:
        description: Lifetime in minutes of the kubelets' client certificates, which are renewed automatically. 129600 is 90 days.
        type: int
        default: 129600
      plainkube_hardening:
        description: Whether C(site.yml) also applies the controls that could end a login or a route, or need packages. See C(docs/hardening.md).
        type: bool
        default: false
      plainkube_firewall:
        description: Whether each host drops incoming connections that the cluster does not need. See C(docs/host-firewall.md).
        type: bool
        default: true
      plainkube_confirm_seconds:
        description: Seconds after which a host rolls back a change of its firewall or hardening, unless the controller has logged in again.
        type: int
        default: 60
        # +syntax: 10..3600
        # +marks: [tuning]
      plainkube_log_server:
        description: The URL of a server that gets the logs of all hosts, such as C(gelf+tls://logs.example.org:12201). See C(docs/logs.md).
        type: str
        default: ""
      plainkube_rollout_seconds:
        type: int
        default: 300
        # +syntax: 1..
        # +marks: [tuning]
        description: Seconds until the pods of the storage provisioner and of the metrics must be ready, including the pull of their images.
      plainkube_drain_seconds:
        description: Time in seconds for a drain, and again for its pods to become ready. After it, the run fails and uncordons the node.
        type: int
        default: 600
        # +marks: [tuning]
      plainkube_drain_discard:
        description: Namespaces in which a drain may delete pods without a controller, and their C(emptyDir). Patterns such as C(test-*) work too.
        type: list
        elements: str
        default: []
        # +marks: [one_run]
      plainkube_fail_on_drift:
        description:
          - Whether a dry run of C(site.yml) fails if it would change something.
          - A certificate then only counts once less than a sixth of its lifetime is left, because the next run renews it in time.
        type: bool
        default: false
        # +marks: [one_run]
      plainkube_do_without:
        description:
          - What production needs, and this cluster does without or gets in another way.
          - Until it is there or listed here, C(site.yml) and C(status.yml) name it. See C(docs/status.md).
        type: list
        elements: str
        choices: [backup_server, alerts, admin_networks, scheduler]
        default: []
        # +marks: [not_installed]
      plainkube_foreign_variables:
        description:
          - The extra variables that belong to other software, as names or as patterns such as V(pipeline_*).
          - A playbook that destroys or interrupts refuses any other extra variable that neither it nor the inventory reads.
          - Also list a variable of other software here if it has the name of a removed input, such as C(audit_rules).
        type: list
        elements: str
        default: []
        # +marks: [one_run]
      plainkube_accept_risks:
        description:
          - The refusals that you overrule. Each refusal names its value.
          - >-
            V(api), V(ingress), V(edge) and V(workers) accept that the last working host of that kind is interrupted, for
            V(ingress) also by a rollout. V(budgets) and V(webhooks) begin a
            drain that they may block. V(replicas) does not wait for evicted pods to become ready again.
          - >-
            V(rebuild) lets C(site.yml) found an empty cluster with the keys of a former one, before a restore. V(downgrade) lets an older
            release of the collection change the cluster. V(lost_passphrase) seals the state anew, although the copies on the hosts cannot be opened.
          - >-
            V(damaged_log) restores a member's database without its log, which has the latest writes. V(no_manifest) restores a file whose cluster is
            unknown. V(production_runs) activates a twin while the cluster that it copies is still running.
            V(in_use) turns safeguards on, although they cut something that is in use.
        type: list
        elements: str
        default: []
        # +marks: [one_run]
        choices:
          [api, ingress, edge, workers, budgets, webhooks, replicas, rebuild, downgrade, lost_passphrase, damaged_log, no_manifest, production_runs, in_use]
      plainkube_network:
        description:
          - >-
            The pod network. V(bridge) uses a bridge on each host and plain routes, for hosts in one network segment. V(flannel) forwards packets as
            O(plainkube_network_backend) says. V(kube_router) exchanges routes by BGP. V(none) lets you install your own. C(docs/network.md) compares them.
          - It cannot be changed later.
        type: str
        choices: [bridge, flannel, kube_router, none]
        default: bridge
      plainkube_network_backend:
        description:
          - >-
            How flannel forwards packets between hosts. V(vxlan) encapsulates them in UDP, V(host-gw) uses plain routes in one network segment, V(wireguard)
            encrypts them. Only used with O(plainkube_network=flannel).
          - It cannot be changed later.
        type: str
        choices: [vxlan, host-gw, wireguard]
        default: vxlan
      plainkube_kube_proxy:
        description: Whether nodes run kube-proxy. Turn it off if your own pod network serves Services, as Cilium can.
        type: bool
        default: true
      plainkube_network_policy:
        description: Whether NetworkPolicies are enforced. With O(plainkube_network=none), your own network must do that.
        type: bool
        default: true
      plainkube_pod_mtu:
        description:
          - MTU of pods in bytes. With V(0), each host calculates it from the MTU of its interface and the overhead of the pod network.
          - A value that is too large for a host is refused before anything changes.
        type: int
        default: 0
      plainkube_bgp_as_number:
        description: Private AS number of all nodes. This and the following variables are only used with O(plainkube_network=kube_router).
        type: int
        default: 64512
      plainkube_bgp_peers:
        description:
          - >-
            Routers outside of the cluster to which each node announces the routes to its pods by BGP. Nodes find each other automatically. Keep passwords in
            a vault.
        type: list
        elements: dict
        default: []
        # +syntax: {"[].password": secret}
        options:
          address:
            description: IPv4 address of the router.
            type: str
            required: true
          as_number:
            description: AS number of the router.
            type: int
            required: true
          password:
            description: Password for TCP MD5 signatures (RFC 2385). Nodes keep it in a file that only root can read.
            type: str
      plainkube_bgp_tunnel:
        description:
          - >-
            Which packets between nodes use an IP-in-IP tunnel. V(other_segments) means packets to nodes in other network segments, whose routers do not know
            the routes to pods. A tunnel needs an O(plainkube_pod_mtu) that is 20 bytes less than the smallest MTU of the interfaces.
        type: str
        choices: [none, other_segments, all]
        default: none
      plainkube_node_dns:
        description: Run a node-local DNS cache on every node, and configure new pods to use it. Existing pods keep their configuration.
        type: bool
        default: true
      plainkube_node_dns_address:
        description: Link-local address of the DNS cache on every node.
        type: str
        default: 169.254.20.10
      plainkube_node_dns_fallback:
        description:
          - Add cluster DNS after the cache to the resolv.conf of pods, so that names are resolved while a cache is down.
          - >-
            Programs with glibc or Go use it only in this case. Programs with musl (Alpine) query all servers at the same time, so the cache does not reduce
            their queries to cluster DNS unless this is V(false).
        type: bool
        default: true
      plainkube_dns_servers:
        description:
          - Addresses of your name servers. If set, pods get no search domains from their host, but only those in C(node_search_domains).
          - If empty, each host's own resolver configuration is used. Per host or group.
        type: list
        elements: str
        default: []
      plainkube_dns_zones:
        description: Zones with their own name servers, as a mapping of zones to lists of addresses (V(192.0.2.53) or V(192.0.2.53:5353)).
        type: dict
        default: {}
      plainkube_dns_hosts:
        description: Names that pods can resolve without a name server, as a mapping of names to lists of addresses.
        type: dict
        default: {}
      plainkube_dns_ndots:
        description:
          - >-
            Names with fewer dots than this are first searched in the search domains of the cluster. The kubelet's default is 5, which causes four queries for
            most names outside of the cluster. With V(2), names like C(service.namespace) still work.
          - With any value except V(0), an admission policy adds the option to new pods that do not set it. Needs Kubernetes 1.36 or newer.
        type: int
        default: 0
      plainkube_edge_services:
        description: Services of the edge load balancer. C(docs/edge.md) has examples. Per host or group.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the service, and of its frontend and backend in haproxy.
            type: str
            required: true
          kind:
            description:
              - >-
                V(http) reads requests, adds X-Forwarded headers and selects a backend for each request. V(tcp) forwards connections unchanged, including TLS.
                V(api) is the Kubernetes API, with a health check of each server over TLS.
            type: str
            choices: [http, tcp, api]
            required: true
          port:
            description: Port on which it listens. For V(api), the default is O(plainkube_api_port).
            type: int
          address:
            description: Address on which it listens. By default, all addresses of the host.
            type: str
          certificates:
            description: Certificates for TLS termination, with V(http). Clients whose host name has no certificate get the first one.
            type: list
            elements: dict
            options:
              certificate:
                description: Path on the controller of the certificate in PEM format, followed by its chain.
                type: path
                required: true
              key:
                description: Path on the controller of its private key in PEM format, without a passphrase.
                type: path
                required: true
          backends:
            description:
              - >-
                Where traffic is forwarded to. V(cluster_ingress) are the ready ingress hosts according to the API, and V(cluster_service) the endpoints of a
                Service. Both follow the cluster without a reload. V(inventory_ingress) and V(inventory_control_plane) are hosts from the inventory,
                V(addresses) any others.
              - The default is V(cluster_ingress), and V(inventory_control_plane) for V(api).
            type: str
            choices: [cluster_ingress, cluster_service, inventory_ingress, inventory_control_plane, addresses]
          backend_port:
            description: Port of the backends. The default is 80 for V(http), and the port of the service for V(tcp).
            type: int
          addresses:
            description: Addresses of the backends, with V(addresses).
            type: list
            elements: str
          shares:
            description:
              - >-
                Backends with weights, instead of O(plainkube_edge_services[].addresses). Use them to move traffic gradually from one set of backends to
                another.
            type: list
            elements: dict
            options:
              address:
                description: Address of the backend.
                type: str
                required: true
              weight:
                description: Weight of the backend, from 0 to 256. With 0, it gets no new requests, and existing ones finish.
                type: int
                required: true
              port:
                description: Port of the backend, if it differs from O(plainkube_edge_services[].backend_port).
                type: int
          service:
            description: The Service as C(namespace/name), with V(cluster_service).
            type: str
          service_port:
            description: Name or number of the port of the Service. Optional if the Service has only one port.
            type: str
          reach:
            description:
              - >-
                How endpoints of the Service are reached. With V(nodes), the default, through the node port on nodes that have ready endpoints. With V(pods),
                directly, if the edge host has a route to the pod network.
            type: str
            choices: [nodes, pods]
          slots:
            description: Maximum number of backends that follow the cluster, 16 by default. A change needs a reload.
            type: int
          reuse_connections:
            description:
              - >-
                Send several requests over one connection to a backend, with V(http). A backend that stops closes such connections between requests, and a
                POST that is sent at that moment is lost. So the default is false for V(cluster_service), whose pods come and go. For others, the default is
                true, because health checks remove them before they stop.
            type: bool
          proxy_protocol:
            description:
              - Send the client's address to the backends with the PROXY protocol, version 2. The backends must expect it.
              - Do not use it for Traefik together with C(certificates), because Traefik would treat all requests as plain HTTP.
            type: bool
          trusted_forwarders:
            description: Networks of proxies in front of the edge, whose X-Forwarded headers are kept. They are removed from all other requests.
            type: list
            elements: str
          check_port:
            description: Port for health checks of backends. The default is 8082 for ingress hosts, and the port of the backend for others.
            type: int
          check_path:
            description:
              - Path that must return 200. The default for ingress hosts is C(/ping). Other backends must accept a connection.
            type: str
          balance:
            description: How haproxy selects a backend. The default is V(leastconn).
            type: str
            choices: [leastconn, roundrobin, source]
      plainkube_edge_address:
        description: IPv4 address that keepalived assigns to one of the edge hosts at a time. If empty, keepalived is not installed.
        type: str
        default: ""
      plainkube_edge_interface:
        description: Interface of an edge host for O(plainkube_edge_address). Per host.
        type: str
        default: ""
        # +syntax: interface?
      plainkube_ingress_address:
        description:
          - Free IPv4 address in the network of the ingress hosts, at which one of them serves the ingress. See C(docs/shared-addresses.md).
          - With several instances of the ingress controller, it belongs to the first. Without a controller, no host holds it.
        type: str
        default: ""
      plainkube_ingress:
        description:
          - >-
            Ingress controller on the hosts of O(plainkube_ingress_group). V(traefik) changes its configuration without closing a connection. V(nginx) is F5's
            open-source NGINX Ingress Controller. With V(none), you install your own. See C(docs/ingress.md).
        type: str
        choices: [traefik, nginx, none]
        default: traefik
      plainkube_ingress_instances:
        description:
          - Instances of the ingress controller, each with its own class, ports and hosts. An empty list means one instance with all defaults.
          - An instance that you remove from the list is removed from the cluster.
        type: list
        elements: dict
        default: []
        # +syntax: {"[].proxy_protocol[]": no_netmask, "[].trusted_proxies[]": no_netmask}
        options:
          name:
            description: Name of the instance and of its objects.
            type: str
            required: true
          class:
            description: IngressClass and GatewayClass that it serves. By default, its name.
            type: str
          namespaces:
            description: Namespaces whose Ingresses it serves and whose Secrets it can read. Missing namespaces are created. By default, all namespaces.
            type: list
            elements: str
          hosts:
            description: Hosts of the ingress group on which it runs. By default, all of them.
            type: list
            elements: str
          http_port:
            description: HTTP port on the hosts. V(80) by default.
            type: int
          https_port:
            description: HTTPS port on the hosts. V(443) by default.
            type: int
          ping_port:
            description: Port on the hosts for health checks by load balancers. V(8082) by default.
            type: int
          certificate:
            description: PEM file on the controller with the default certificate and its chain, for host names without a certificate in an Ingress.
            type: path
          certificate_key:
            description: PEM file on the controller with the key of the default certificate.
            type: path
          trusted_proxies:
            description: Addresses and networks of proxies in front, whose X-Forwarded headers are trusted. Those of others are replaced.
            type: list
            elements: str
          proxy_protocol:
            description: Addresses and networks of proxies in front that send the PROXY protocol to the HTTP and HTTPS ports.
            type: list
            elements: str
          gateway:
            description: Serve the Gateway API too, with a Gateway that has the name of the instance. Only with Traefik. V(true) by default.
            type: bool
          ingress_nginx:
            description:
              - >-
                Serve Ingresses with the class of ingress-nginx and its annotations too, during a migration. See C(docs/ingress-migration.md). Only with
                Traefik, and for all namespaces or a single one. V(false) by default.
            type: bool
          ingress_nginx_controller:
            description:
              - >-
                Controller name in the IngressClasses of the ingress-nginx that this instance replaces. V(k8s.io/ingress-nginx) by default. A second
                ingress-nginx has another name.
            type: str
          status_address:
            description:
              - Address in the status of Ingresses and Gateways. By default, the instance's shared address, or that of its first host.
            type: str
      plainkube_ingress_default_class:
        description: Class of Ingresses that do not set one. If empty, the class of the only instance, and none if there are several.
        type: str
        default: ""
      plainkube_applications:
        description:
          - Your applications, in the order in which they are applied. See C(docs/applications.md).
          - One that leaves the list is removed, unless it has volume claims or deletion hooks. Without the variable, all stay as they are.
        type: list
        elements: dict
        # +syntax: {"[].password": secret, "[].username": secret}
        # +marks: [not_installed]
        options:
          name: {type: str, required: true, description: "Name of the application, and of its Helm release."}
          namespace: {type: str, description: "Namespace of objects that name none, by default V(default). It is created if it is missing."}
          manifests: {type: list, elements: str, description: "YAML or JSON files, and directories with such files."}
          kustomize: {type: str, description: A directory with a kustomization.}
          chart: {type: str, description: "A Helm chart: a directory, an archive or its URL, an C(oci://) reference, or a name in C(repository)."}
          repository: {type: str, description: "URL of the chart's repository, or C(oci://) and a path in a registry."}
          version: {type: str, description: Version of the chart. Required unless the chart is a directory or an archive.}
          values_files: {type: list, elements: str, description: Files with values for the chart. They can be encrypted with Ansible Vault.}
          values: {type: dict, description: Values for the chart. They take precedence over the files.}
          deadline: {type: int, description: "Seconds to wait for its pods and Jobs, by default 300. V(0) does not wait."}
          username: {type: str, description: User of a private repository or registry.}
          password: {type: str, description: That user's password or token.}
          ca_file: {type: str, description: A file with the CA certificates of a private repository or registry.}
          plain_http: {type: bool, description: Whether the chart's registry has no TLS.}
          skip_crds: {type: bool, description: Whether to leave out the chart's directory C(crds/).}
          skip_hooks: {type: bool, description: "Whether to install, upgrade and roll back without the chart's hooks."}
          take_over: {type: bool, description: "Whether to take objects that another Helm release, Argo CD or Flux has."}
          unmanaged: {type: bool, description: "Whether to let go of the application, and leave it running. It then only needs its name."}
          state: {type: str, choices: [present, absent], description: "With V(absent), it is removed, and its data stays. It then only needs its name."}
          delete_data: {type: bool, description: "With C(state=absent), whether to delete its volume claims and Secrets too."}
          helm_release:
            type: bool
            description: Whether Helm installs the chart, or only renders it. By default it installs it, unless the cluster has it in rendered form.
          rollback: {type: bool, description: "Whether a release returns to its last revision if an upgrade fails, by default V(false)."}
          pod_security: {type: str, choices: [privileged, baseline, restricted], description: The Pod Security level of its namespace.}
          early: {type: bool, description: "Whether to apply it before cluster DNS, as a pod network or a cloud provider needs."}
      plainkube_load_balancer_addresses:
        description:
          - Addresses for Services of the type LoadBalancer. The edge hosts answer there, or the nodes if there are none. See C(docs/shared-addresses.md).
          - Each entry is an IPv4 address, a range such as V(192.0.2.8-192.0.2.15), or a network of which all addresses are used.
        type: list
        elements: str
        default: []
      plainkube_storage:
        description: Whether to add a default StorageClass on the nodes' own disks. See C(docs/storage.md) for its limits.
        type: bool
        default: false
      plainkube_nfs_clients:
        description: Whether to install what nodes need to mount NFS volumes.
        type: bool
        default: false
      plainkube_iscsi_clients:
        description: Whether to install what nodes need to attach iSCSI volumes, such as those of Longhorn.
        type: bool
        default: false
      plainkube_deletion_protection:
        description:
          - Whether a run stops if it lacks a variable that the last run of C(site.yml) had. See C(docs/options.md).
          - V(false) only counts for the runs that have it.
        type: bool
        default: true
        # +marks: [one_run]
      plainkube_remove_kept:
        description:
          - Components to remove that still run after you have turned their option off. Each run names them in a warning.
          - It has no effect on a component that is turned on. See C(docs/options.md).
        type: list
        elements: str
        default: []
        # +syntax: {"[]": kept_component}
        # +marks: [one_run]
      plainkube_metrics:
        description:
          - Whether to serve the metrics of all components to a collector, and to run metrics-server, kube-state-metrics and node exporter.
          - By default, the same as O(plainkube_monitoring). See C(docs/monitoring.md).
        type: bool
        # +derived: "{{ plainkube_monitoring }}"
      plainkube_monitoring:
        description: Whether to run Prometheus and Alertmanager with the collection's alerts on the hosts of O(plainkube_monitoring_group).
        type: bool
        default: false
      plainkube_tenants:
        description:
          - >-
            The teams with their namespaces, quotas and isolation. Without it, tenants keep what they have. See C(docs/tenants.md).
        type: dict
        default: {}
        # +marks: [not_installed]
