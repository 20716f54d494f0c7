---
__host_packages: >-
  {{ host_packages[ansible_facts['os_family']]
     + (__host_kube_router_packages[ansible_facts['os_family']] if cluster_facts.runs_kube_router and __host_is_node else []) }}
__host_is_node: "{{ cluster_is_control_plane or cluster_is_worker }}"
# kube-router writes iptables rules, which all supported distributions implement with nftables.
__host_kube_router_packages:
  Debian: [ipset, iptables]
  RedHat: [ipset, iptables-nft]
# Preflight has already looked for them if it ran before. Otherwise the package manager does.
__host_packages_missing: "{{ __host_packages | difference(ansible_facts['installed_packages'] | default([])) }}"

# Routing for pods, and the six values without which a kubelet with protectKernelDefaults does not start.
__host_sysctls:
  net.bridge.bridge-nf-call-iptables: 1
  net.bridge.bridge-nf-call-ip6tables: 1
  net.ipv4.ip_forward: 1
  kernel.keys.root_maxbytes: 25000000
  kernel.keys.root_maxkeys: 1000000
  kernel.panic: 10
  kernel.panic_on_oops: 1
  vm.overcommit_memory: 1
  vm.panic_on_oom: 0
  fs.inotify.max_user_instances: 8192
  fs.inotify.max_user_watches: 524288
__host_sysctls_of_ipv6: "{{ {'net.ipv6.conf.all.forwarding': 1} if cluster_facts.dual_stack else {} }}"
__host_effective_sysctls: "{{ __host_sysctls | combine(__host_sysctls_of_ipv6, host_sysctls) | plainkube.cluster.without_empty }}"

__host_users:
  - {name: etcd, purpose: etcd member, home: /var/lib/etcd}
  - {name: kube-apiserver, purpose: Kubernetes API server, home: /}
  - {name: kube-controller-manager, purpose: Kubernetes controller manager, home: /}
  - {name: kube-scheduler, purpose: Kubernetes scheduler, home: /}
  - {name: node-dns, purpose: node-local DNS cache, home: /}
__host_users_missing: "{{ __host_users | map(attribute='name') | difference(ansible_facts['existing_users'] | default([])) }}"

# The modules' own files, under the names by which they import each other. The role etcd_backup installs more of them.
__host_library: /usr/local/lib/plainkube/ansible_collections
__host_module_utils: plainkube/cluster/plugins/module_utils
