---
# Variables that every role needs and nobody may set.

# Seconds for which a check watches etcd's disks. verify_cluster.yml sets it; other runs only use what etcd has counted since its start.
cluster_etcd_watch_seconds: 0

# The version of each component for plainkube_kubernetes_version. plainkube_versions overrides it.
# If the inventory sets no version, those that the cluster runs count as soon as preflight knows them.
cluster_versions: "{{ cluster_preflight.versions | default({}, true) or lookup('vars', '__cluster_inventory_versions') }}"
# Read with a lookup: Jinja renders every variable that a template names, even if the result does not need it.
__cluster_inventory_versions: >-
  {{ plainkube_kubernetes_version | plainkube.cluster._compute('component_versions', plainkube_versions, __cluster_checksums) }}
__cluster_checksums: >-
  {{ plainkube_artifact_checksums | plainkube.cluster._compute('checksums', plainkube_kubernetes_version, plainkube_versions, plainkube_checksums_file,
                                                               ansible_inventory_sources | default([])) }}

# The Kubernetes of this host. While an upgrade is paused, hosts differ, and each keeps its own: see _lifecycle/releases.py.
__cluster_release: >-
  {{ cluster_preflight['_held'][inventory_hostname]
     | default({'control_plane': cluster_versions.kubernetes, 'emulated': '', 'node': cluster_versions.kubernetes}) }}

# Preflight has found all packages, users and artifacts on all hosts of the play. Tasks that would add them use this for run_once:
# skipping a task once saves a process for each of the other hosts.
cluster_hosts_are_complete: "{{ ansible_play_hosts is subset(cluster_preflight.complete_hosts | default([])) }}"

# The fixed ports in the components' records, for example cluster_ports.etcd.peer.
cluster_ports: "{{ lookup('plainkube.cluster._compute', 'ports') }}"

# Hosts, addresses, endpoints and all else that is the same on every host: see the lookup's documentation.
# tasks/validate.yml replaces this for the rest of a run, so only a role that runs alone calls the lookup.
cluster_facts: "{{ lookup('plainkube.cluster.facts') }}"

# The topology, and the hosts of the cluster's record that the inventory lacks. For what hosts know of each other.
__cluster_peers: "{{ cluster_facts['_peers'] | default(cluster_facts.topology) }}"

# The groups of this host, as plays name them without the prefix cluster_.
cluster_kinds: "{{ cluster_facts.topology.kinds[inventory_hostname] | default([]) }}"
cluster_is_control_plane: "{{ 'control_plane' in cluster_kinds }}"
cluster_is_worker: "{{ 'workers' in cluster_kinds }}"
cluster_is_etcd: "{{ 'etcd' in cluster_kinds }}"
cluster_is_edge: "{{ 'edge' in cluster_kinds }}"
# An edge host, or a monitoring host that is neither a node nor an etcd member.
__cluster_is_outside: "{{ 'and_edge' in cluster_kinds and 'hosts' not in cluster_kinds }}"

# What this edge host forwards, with all values derived from the inventory.
cluster_edge_services: "{{ plainkube_edge_services | plainkube.cluster._compute('edge_services', __cluster_peers, plainkube_api_port, plainkube_ingress) }}"

# The addresses for Services of the type LoadBalancer.
__cluster_address_pool: "{{ plainkube_load_balancer_addresses | plainkube.cluster._compute('address_pool') }}"
__cluster_pool_socket: /run/plainkube-load-balancer/admin.sock
__cluster_pool_is_on_nodes: "{{ plainkube_load_balancer_addresses | length > 0 and __cluster_peers.edge | length == 0 }}"
# The addresses that this node shares with others. With a 1 in a file of the folder, it prefers to leave an address to them.
__cluster_routers: "{{ cluster_facts['_shares'] | plainkube.cluster._compute('routers', inventory_hostname) }}"
__cluster_address_folder: /run/plainkube-shared-addresses

# By what nodes multiply the intervals at which they check the API servers.
__cluster_check_factor: "{{ __cluster_peers.nodes | plainkube.cluster._compute('check_factor') }}"

# The programs of Kubernetes on a node.
__cluster_node_units: "{{ ['kubelet.service'] + (['kube-proxy.service'] if plainkube_kube_proxy | bool else []) }}"

# The common name of the certificates with which Prometheus reads metrics.
__cluster_collector: "plainkube:collector"

# What units with a proxy reach without it.
__cluster_no_proxy: "{{ cluster_facts.no_proxy }}"

# For the checks that need cluster DNS.
__cluster_dns_pods: {namespace: kube-system, labelSelector: k8s-app=kube-dns}

# The namespace of the ingress controller.
cluster_ingress_namespace: plainkube-ingress

# What preflight has found on this host in this run; empty if it has not run. Not in ansible_facts, which override the user's
# variables and may come from a cache.
__cluster_inspected: "{{ __preflight_facts.inspected | default({}) }}"
# The optional components that this host had when preflight, or tasks/_find_components.yml, looked.
__cluster_found: "{{ __cluster_inspected['_components'] | default(__cluster_search.components | default({})) }}"
# The task files that their records name for the time before and after a drain.
__cluster_drain_tasks: "{{ __cluster_found | plainkube.cluster._compute('drain_tasks') }}"
# The same as __cluster_inspected, for roles that cannot do without it. A guess would change the configuration of a running host.
cluster_host_facts: >-
  {{ __cluster_inspected
     or undef('this role needs facts about the host: run the role plainkube.cluster.preflight before it in the same play') }}
# The content of a file whose change restarts a process that has read these values once.
__cluster_link_note: |
  # Managed by plainkube.cluster. Restarts a process when the host's address or MTU changes.
  address {{ [plainkube_address, plainkube_address_ipv6] | select | join(' ') }}
  mtu {{ __preflight_facts.facts.link.mtu | default(0) }}
# The name servers that pods get on each node that preflight has seen in this run.
__cluster_name_servers: >-
  {{ cluster_facts.topology.nodes | map(attribute='name') | map('extract', hostvars)
     | map(attribute='__preflight_facts.inspected._pod_name_servers', default=false) | select('sequence') | list }}
# The host's resolver file. With systemd-resolved, it is the one without the stub resolver.
cluster_resolver_file: "{{ cluster_host_facts['resolver_file'] }}"
# The name servers of a host for names outside the cluster, as addresses or as that file; empty if it has none.
cluster_dns_upstreams: >-
  {{ plainkube_dns_servers or ([cluster_resolver_file] if cluster_host_facts['name_servers'] else []) }}

# How modules on an etcd host reach all members.
__cluster_etcd_connection:
  endpoints: "{{ cluster_facts.etcd_endpoints }}"
  ca_cert: /etc/etcd/pki/ca.crt
  client_cert: /etc/etcd/pki/health.crt
  client_key: /etc/etcd/pki/health.key
  # Hashing a database of several gigabytes takes long.
  timeout: 30

# The API server on this host, for its controller manager and scheduler.
cluster_local_api_endpoint: "https://{{ plainkube_address }}:{{ plainkube_api_port }}"

# The values that determine which ports hosts open, as module_utils/_components/host_ports.py names them.
cluster_traffic:
  topology: "{{ __cluster_peers }}"
  api_port: "{{ plainkube_api_port }}"
  ssh_port: "{{ ansible_port | default(22) }}"
  _ssh_ports: "{{ __cluster_inspected['_ssh_ports'] | default(__cluster_search.ssh_ports | default([])) }}"
  pod_cidrs: "{{ cluster_facts.pod_cidrs }}"
  network: "{{ plainkube_network }}"
  backend: "{{ plainkube_network_backend }}"
  bgp_tunnel: "{{ plainkube_bgp_tunnel }}"
  node_dns_address: "{{ plainkube_node_dns_address }}"
  ingress: "{{ plainkube_ingress }}"
  ingress_instances: "{{ cluster_facts.ingress_instances }}"
  edge_services: "{{ cluster_edge_services }}"
  _api_address: "{{ plainkube_api_address }}"
  _pool: "{{ __cluster_address_pool }}"
  _states: "{{ lookup('plainkube.cluster._compute', 'with_ports', found=__cluster_found, removed=__cluster_removed | default([])) }}"

# Routing for pods, and the six values without which a kubelet with protectKernelDefaults does not start.
__cluster_sysctls:
  net.bridge.bridge-nf-call-iptables: 1
  net.bridge.bridge-nf-call-ip6tables: 1
  net.ipv4.ip_forward: 1
  net.ipv6.conf.all.forwarding: "{{ 1 if cluster_facts.dual_stack else '' }}"
  kernel.keys.root_maxbytes: 25000000
  kernel.keys.root_maxkeys: 1000000
  kernel.panic: 10
  kernel.panic_on_oops: 1
  vm.overcommit_memory: 1
  vm.panic_on_oom: 0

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
__cluster_has_passphrase: >-
  {{ plainkube_sealed_state | bool
     and (plainkube_state_passphrase | length > 0 or (plainkube_state_dir ~ '/passphrase') | expanduser is ansible.builtin.exists) }}
__cluster_passphrase_is_lost: "{{ 'lost_passphrase' in plainkube_accept_risks or (__cluster_recovering | default(false) and not plainkube_state_passphrase) }}"

__cluster_has_early_applications: "{{ plainkube_applications | default([]) | map(attribute='early', default=false) | select | map('bool') is any }}"
