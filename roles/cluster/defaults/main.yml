---
# All public variables of a cluster. Each is documented in meta/argument_specs.yml.
# The names have the prefix of the collection instead of the role, because every role reads them.

# Cluster and versions
plainkube_cluster_name: plainkube
plainkube_kubernetes_version: ""
plainkube_versions: {}

# Inventory groups for each role of a host
plainkube_etcd_group: etcd
plainkube_control_plane_group: control_plane
plainkube_workers_group: workers
plainkube_ingress_group: ingress
plainkube_edge_group: edge
plainkube_monitoring_group: monitoring

# Per host
plainkube_address: "{{ ansible_host | default(inventory_hostname) }}"
plainkube_address_ipv6: ""
plainkube_zone: ""
plainkube_node_labels: {}
plainkube_node_taints: []

# Pod and Service networks
plainkube_pod_cidr: 10.244.0.0/16
plainkube_node_cidr_size: 24
plainkube_service_cidr: 10.96.0.0/16
# IPv6 in addition to IPv4, if the first and the last are set
plainkube_pod_cidr_ipv6: ""
plainkube_node_cidr_size_ipv6: 64
plainkube_service_cidr_ipv6: ""
plainkube_cluster_domain: cluster.local

# API endpoint
plainkube_api_port: 6443
plainkube_api_names: []
plainkube_api_address: ""
# OpenID providers whose tokens the API accepts
plainkube_oidc_providers: []

# Sources of artifacts and images
plainkube_artifact_source: upstream
plainkube_artifact_folder: "{{ lookup('env', 'HOME') }}/.cache/plainkube/mirror"
plainkube_artifact_checksums: {}
plainkube_image_source: registry
# HTTP proxy
plainkube_http_proxy: ""
plainkube_no_proxy: []

# The state folder on the controller: CA keys, shared secrets and the admin kubeconfig
plainkube_state_dir: "{{ lookup('env', 'HOME') }}/.plainkube/{{ plainkube_cluster_name }}"
# With a passphrase, the etcd hosts keep an encrypted copy of that folder, so the folder itself may get lost
plainkube_sealed_state: true
plainkube_state_passphrase: ""
plainkube_state_former_passphrase: ""

# Backups of etcd. Without a repository, snapshots stay on the etcd hosts
plainkube_backup_repository: ""
plainkube_backup_password: ""
plainkube_backup_environment: {}

# The cluster whose twin this one is, and its backups
plainkube_twin_of: ""
plainkube_twin_repository: ""
plainkube_twin_password: ""
plainkube_twin_environment: {}

# Whether your own CA signs the CA of the cluster
plainkube_parent_ca: false

# Lifetimes of certificates
plainkube_certificate_days: 365
plainkube_kubelet_certificate_minutes: 129600

# Hardening of the hosts, and the time after which a host rolls back a change that has locked the controller out
plainkube_hardening: false
plainkube_firewall: true
plainkube_confirm_seconds: 60

# The server that gets the journal and the logs of containers
plainkube_log_server: ""

# Draining a node
plainkube_drain_seconds: 600
plainkube_accept_risks: []
plainkube_drain_discard: []

# Pod network
plainkube_network: bridge
plainkube_network_backend: vxlan
plainkube_network_policy: true
plainkube_kube_proxy: true
plainkube_pod_mtu: 0
plainkube_bgp_as_number: 64512
plainkube_bgp_peers: []
plainkube_bgp_tunnel: none

# DNS: a cache on every node, and the servers for names outside the cluster
plainkube_node_dns: true
plainkube_node_dns_address: 169.254.20.10
plainkube_node_dns_fallback: true
plainkube_dns_servers: []
plainkube_dns_zones: {}
plainkube_dns_hosts: {}
plainkube_dns_ndots: 0

# The edge: services that hosts outside the cluster forward to it, and their shared address
plainkube_edge_services: []
plainkube_edge_address: ""
plainkube_edge_interface: ""
plainkube_load_balancer_addresses: []

# The ingress controller; nothing is installed without ingress hosts
plainkube_ingress: traefik
plainkube_ingress_address: ""
plainkube_ingress_instances: []
plainkube_ingress_default_class: ""

# Teams with their namespaces, quotas and isolation
plainkube_tenants: {}

plainkube_storage: false
plainkube_nfs_clients: false
plainkube_iscsi_clients: false

plainkube_metrics: "{{ plainkube_monitoring }}"
plainkube_monitoring: false

# Whether a dry run of site.yml fails if it would change something
plainkube_fail_on_drift: false

# Extra variables of other software
plainkube_foreign_variables: []

# Components that are removed, although they would be kept after their option was turned off
plainkube_deletion_protection: true
plainkube_remove_kept: []
