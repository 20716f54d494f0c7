---
# Single roles may need none.
__preflight_controller_packages: []
# The playbooks pass on what the inventory sets.
__preflight_etcd_quota_bytes: 0

# A procedure starts from what the cluster runs.
__preflight_kubernetes_version: "{{ '' if __cluster_keeps_versions | default(false) else plainkube_kubernetes_version }}"

__preflight_is_node: "{{ cluster_is_control_plane or cluster_is_worker }}"
__preflight_is_first_node: "{{ inventory_hostname in cluster_facts.topology.nodes[:1] | map(attribute='name') }}"
__preflight_kinds: >-
  {{ (['etcd'] if cluster_is_etcd else []) + (['control_plane'] if cluster_is_control_plane else [])
     + (['worker'] if __preflight_is_node else []) + (['edge'] if cluster_is_edge else []) + (['monitoring'] if 'monitoring' in cluster_kinds else []) }}

__preflight_ports: "{{ lookup('plainkube.cluster._compute', 'rendered', 'cluster_traffic') | plainkube.cluster._compute('listeners', inventory_hostname) }}"

__preflight_artifacts_missing: >-
  {{ lookup('plainkube.cluster._compute', 'record_entries', 'artifacts') | difference(__cluster_inspected['installed_artifacts'] | default([])) }}

# Folders that only some groups of hosts fill.
__preflight_unused_folders: >-
  {{ ([] if cluster_is_etcd else ['/var/lib/etcd']) + ([] if __preflight_is_node else ['/var/lib/containerd', '/var/lib/kubelet'])
     + (['/opt'] if __cluster_is_outside else []) }}

# What the role node will configure. Its defaults are not loaded yet; a test compares them with these.
# A value that depends on facts about the host is not known yet, and counts as 0.
__preflight_reserved_memory:
  system: "{{ node_system_reserved['memory'] | default('0') if node_system_reserved is defined else '512Mi' }}"
  kube: "{{ node_kube_reserved['memory'] | default('0') if node_kube_reserved is defined else '' }}"
  eviction: "{{ node_eviction_hard['memory.available'] | default('0') if node_eviction_hard is defined else '200Mi' }}"
  maximum_pods: "{{ node_maximum_pods | default(110) }}"
  nodes: "{{ cluster_facts.topology.nodes | length if cluster_is_control_plane else 0 }}"

__preflight_sysctls: >-
  {{ __cluster_sysctls | combine(host_sysctls | default({})) | plainkube.cluster._compute('without_empty')
     | dict2items | selectattr('key', 'in', __cluster_sysctls) | items2dict }}

__preflight_host:
  etcd: "{{ cluster_is_etcd }}"
  control_plane: "{{ cluster_is_control_plane }}"
  worker: "{{ cluster_is_worker }}"
  address: "{{ plainkube_address }}"
  address_ipv6: "{{ plainkube_address_ipv6 }}"
  ports: "{{ preflight_ports }}"
  etcd_members: "{{ cluster_facts.topology.etcd | map(attribute='address') | list }}"
  etcd_data_dir: "{{ preflight_etcd_data_dir }}"
  _etcd_quota_bytes: "{{ __preflight_etcd_quota_bytes if cluster_is_etcd else 0 }}"
  _routers: "{{ __cluster_routers }}"
  # Any node may hold a shared address. To tell whether all are on one segment, the ways to and from the first are enough.
  _nodes: >-
    {{ (cluster_facts.topology.nodes if __cluster_routers or __preflight_is_first_node else cluster_facts.topology.nodes[:1])
       | map(attribute='address') | list }}
  network:
    kind: "{{ plainkube_network }}"
    backend: "{{ plainkube_network_backend }}"
    pod_cidr: "{{ plainkube_pod_cidr }}"
    pod_cidr_ipv6: "{{ plainkube_pod_cidr_ipv6 }}"
    node_cidr_size: "{{ plainkube_node_cidr_size }}"
    node_cidr_size_ipv6: "{{ plainkube_node_cidr_size_ipv6 if cluster_facts.dual_stack else 0 }}"
    service_cidrs: "{{ cluster_facts.service_cidrs }}"
    overhead: "{{ cluster_facts.network.overhead }}"
    mtu: "{{ plainkube_pod_mtu }}"
  kernel_modules: "{{ preflight_kernel_modules }}"
  programs: >-
    {{ (preflight_programs if __preflight_is_node else preflight_edge_programs if cluster_is_edge else [])
       + lookup('plainkube.cluster._compute', 'record_entries', 'programs') }}
  resolv_conf: "{{ preflight_resolv_conf }}"
  dns_servers: "{{ plainkube_dns_servers }}"
  node_dns_address: "{{ plainkube_node_dns_address if plainkube_node_dns | bool and __preflight_is_node else '' }}"
  dns_service_ip: "{{ cluster_facts.dns_service_ip }}"
  minimum_memory_mib: "{{ __preflight_kinds | map('extract', __preflight_minimum_memory_mib) | max }}"
  minimum_disk_mib: "{{ preflight_minimum_disk_mib | dict2items | rejectattr('key', 'in', __preflight_unused_folders) | items2dict }}"
  kubernetes_version: "{{ __preflight_kubernetes_version }}"
  minimum_kernel: "{{ preflight_minimum_kernel }}"
  allow_cgroup_v1: "{{ preflight_allow_cgroup_v1 | bool }}"
  reserved_memory: "{{ __preflight_reserved_memory }}"
  sysctls: "{{ {} if __cluster_is_outside else __preflight_sysctls }}"
  allow_network_overlap: "{{ preflight_allow_network_overlap | bool }}"
  allow_selinux: "{{ preflight_allow_selinux | bool }}"
  allow_swap: "{{ preflight_allow_swap | bool }}"
  maximum_clock_offset_seconds: "{{ preflight_maximum_clock_offset_seconds }}"
  expect_time_service: "{{ preflight_expect_time_service | bool }}"
  fsync_p99_warning_milliseconds: "{{ preflight_fsync_p99_warning_milliseconds }}"

# Ansible replaces a mapping as a whole. A key that the inventory leaves out keeps its value from defaults/main.yml.
__preflight_minimum_memory_mib: >-
  {{ {'etcd': 900, 'control_plane': 1700, 'worker': 900, 'edge': 200, 'monitoring': 900} | combine(preflight_minimum_memory_mib) }}
