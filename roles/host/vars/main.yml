---
__host_packages: "{{ query('plainkube.cluster.components', 'packages', family=ansible_facts['os_family']) }}"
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

# Every host has all of them, so that a reset still finds the user of a component that was turned off.
__host_users: "{{ query('plainkube.cluster.components', 'users') }}"
__host_users_missing: "{{ __host_users | map(attribute='name') | difference(ansible_facts['existing_users'] | default([])) }}"

__host_lacks_something: "{{ 'os_family' not in ansible_facts or (__host_packages_missing + __host_users_missing) | length > 0 }}"

# The modules' own files, under the names by which they import each other. The role etcd_backup installs more of them.
__host_library: /usr/local/lib/plainkube/ansible_collections
__host_module_utils: plainkube/cluster/plugins/module_utils
