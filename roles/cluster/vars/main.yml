---
# Variables that every role needs and nobody may set. They are derived from the contract, here only.

# Seconds for which a check watches etcd's disks. verify_cluster.yml sets it; other runs only use what etcd has counted since its start.
cluster_etcd_watch_seconds: 0

# The version of each component for plainkube_kubernetes_version. plainkube_versions overrides it.
# If the inventory sets no version, those that the cluster runs count as soon as preflight knows them.
cluster_versions: >-
  {{ cluster_preflight.versions | default({}, true)
     or (plainkube_kubernetes_version | plainkube.cluster.component_versions(plainkube_versions, plainkube_artifact_checksums)) }}

# The fixed ports in the components' records, for example cluster_ports.etcd.peer.
cluster_ports: "{{ lookup('plainkube.cluster.ports') }}"

# Hosts as data: etcd, control_plane, workers, nodes, ingress, edge, all; each a list of {name, address, address_ipv6, zone}, sorted by name.
cluster_topology: >-
  {{ hostvars | plainkube.cluster.topology(groups, plainkube_etcd_group, plainkube_control_plane_group, plainkube_workers_group,
                                           plainkube_ingress_group, plainkube_edge_group) }}
# No run changes anything while one of these hosts does not answer. Other unreachable hosts are skipped.
cluster_needed_hosts: "{{ cluster_topology.needed }}"
cluster_first_control_plane: "{{ cluster_topology.control_plane[0].name }}"
cluster_is_control_plane: "{{ 'control_plane' in cluster_kinds }}"
cluster_is_worker: "{{ 'workers' in cluster_kinds }}"
cluster_is_etcd: "{{ 'etcd' in cluster_kinds }}"
cluster_is_ingress: "{{ 'ingress' in cluster_kinds }}"
cluster_is_edge: "{{ 'edge' in cluster_kinds }}"

# The groups of this host, as plays name them without the prefix cluster_: see the filter topology.
cluster_kinds: "{{ cluster_topology.kinds[inventory_hostname] | default([]) }}"

# What this edge host forwards, with all values derived from the inventory.
cluster_edge_services: "{{ plainkube_edge_services | plainkube.cluster.edge_services(cluster_topology, plainkube_api_port, plainkube_ingress) }}"

# What all edge hosts forward, as in the inventory.
cluster_services_of_edge: >-
  {{ cluster_topology.edge | map(attribute='name') | map('extract', hostvars) | selectattr('plainkube_edge_services', 'defined')
     | map(attribute='plainkube_edge_services') | flatten }}
# Whether clients reach the API through the edge, which does not exist yet when a first run connects to the API.
cluster_api_behind_edge: "{{ cluster_topology.api_behind_edge }}"

# The ingress controller instances with all defaults, their hosts as in cluster_topology, and default: true or false.
cluster_ingress_instances: >-
  {{ plainkube_ingress | plainkube.cluster.ingress_instances(plainkube_ingress_instances, plainkube_ingress_default_class,
                                                             cluster_topology.ingress) }}
# The namespace in which they run.
cluster_ingress_namespace: plainkube-ingress

# By node name: the labels from the inventory, the zone and the roles.
cluster_node_labels: "{{ hostvars | plainkube.cluster.node_labels(cluster_topology) }}"

# Whether pods and Services have IPv6 addresses in addition to IPv4. IPv4 always comes first.
cluster_dual_stack: "{{ plainkube_pod_cidr_ipv6 | length > 0 }}"
cluster_pod_cidrs: "{{ [plainkube_pod_cidr, plainkube_pod_cidr_ipv6] | select | list }}"
cluster_service_cidrs: "{{ [plainkube_service_cidr, plainkube_service_cidr_ipv6] | select | list }}"

# What the chosen pod network implies: overhead (bytes), kernel_modules, units.
cluster_network: "{{ plainkube_network | plainkube.cluster.network_traits(plainkube_network_backend, cluster_dual_stack) }}"
# Your own pod network enforces NetworkPolicies itself, or not at all.
cluster_enforces_policies: "{{ plainkube_network_policy and plainkube_network != 'none' }}"
# kube-router is the pod network, or only the firewall for another one, or both in one process.
cluster_runs_kube_router: "{{ cluster_enforces_policies or plainkube_network == 'kube_router' }}"
cluster_network_units: "{{ (cluster_network.units + (['kube-router.service'] if cluster_runs_kube_router else [])) | unique }}"

# How nodes get images. Images from archives have no registry digest.
cluster_image_sources: "{{ [plainkube_image_source] + cluster_topology.image_sources }}"

# What is reached without the HTTP proxy. The hosts' addresses are left out: otherwise each new host would restart containerd on all others.
cluster_no_proxy: >-
  {{ ['localhost', '127.0.0.0/8', '::1'] + cluster_pod_cidrs + cluster_service_cidrs + ['.svc', '.' ~ plainkube_cluster_domain] + plainkube_no_proxy }}

# Addresses derived from the Service network: the first is the API's, the tenth is DNS.
cluster_api_service_ip: "{{ plainkube_service_cidr | plainkube.cluster.address_in(1) }}"
cluster_dns_service_ip: "{{ plainkube_service_cidr | plainkube.cluster.address_in(10) }}"

# The name servers of pods, in this order: the cache on their node, and the one in the cluster.
cluster_dns_addresses: >-
  {{ ([plainkube_dns_cache_address] if plainkube_dns_cache else [])
     + ([cluster_dns_service_ip] if plainkube_dns_cache_fallback or not plainkube_dns_cache else []) }}
# What preflight has found out about the host. A guess instead would change the configuration of a running host.
cluster_host_facts: >-
  {{ ansible_facts if 'resolver_file' in ansible_facts
     else undef('this role needs facts about the host: run the role plainkube.cluster.preflight before it in the same play') }}
# The host's resolver file. With systemd-resolved, it is the one without the stub resolver.
cluster_resolver_file: "{{ cluster_host_facts['resolver_file'] }}"
# The name servers of a host for names outside the cluster, as addresses or as that file; empty if it has none.
cluster_dns_upstreams: >-
  {{ plainkube_dns_servers or ([cluster_resolver_file] if cluster_host_facts['name_servers'] else []) }}

# The API endpoint for processes on a host: HAProxy on loopback forwards to all API servers.
cluster_api_endpoint: "https://127.0.0.1:{{ plainkube_api_port }}"
# The API server on this host, for its controller manager and scheduler.
cluster_local_api_endpoint: "https://{{ plainkube_address }}:{{ plainkube_api_port }}"
cluster_api_servers: "{{ (cluster_topology.control_plane | plainkube.cluster.https_urls(plainkube_api_port)).values() | list }}"
cluster_api_readiness_urls: "{{ (cluster_topology.control_plane | plainkube.cluster.https_urls(plainkube_api_port, '/readyz')).values() | list }}"
cluster_etcd_endpoints: "{{ (cluster_topology.etcd | plainkube.cluster.https_urls(cluster_ports.etcd.client)).values() | list }}"

# The values that determine which ports hosts open, as module_utils/_components/openings.py names them.
cluster_traffic:
  topology: "{{ cluster_topology }}"
  api_port: "{{ plainkube_api_port }}"
  ssh_port: "{{ ansible_port | default(22) }}"
  pod_cidrs: "{{ cluster_pod_cidrs }}"
  network: "{{ plainkube_network }}"
  backend: "{{ plainkube_network_backend }}"
  policies: "{{ cluster_enforces_policies }}"
  dns_cache: "{{ plainkube_dns_cache }}"
  dns_cache_address: "{{ plainkube_dns_cache_address }}"
  ingress: "{{ plainkube_ingress }}"
  ingress_instances: "{{ cluster_ingress_instances }}"
  edge_services: "{{ cluster_edge_services }}"
  edge_address: "{{ plainkube_edge_address }}"

# Mozilla's intermediate list for TLS 1.2, without CBC. TLS 1.3 selects its own.
cluster_cipher_suites:
  - TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
  - TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
  - TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384
  - TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
  - TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256
  - TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256

# Files on the controller
cluster_admin_kubeconfig: "{{ plainkube_state_dir }}/admin.conf"
# The folder on etcd hosts for sealed copies of the state folder.
cluster_sealed_state: "/var/lib/plainkube-state/{{ plainkube_cluster_name }}"
