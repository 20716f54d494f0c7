---
# What a container on a shared kernel cannot do. Hosts of your own need none of these lines.

# The kernel has everything built in; there is no module tree to load from.
host_kernel_modules: []
# Keys that belong to the whole machine are left to it.
host_sysctls:
  kernel.keys.root_maxbytes: ""
  kernel.keys.root_maxkeys: ""
  kernel.panic: ""
  kernel.panic_on_oops: ""
  vm.overcommit_memory: ""
  vm.panic_on_oom: ""

# The machine has cgroup v1.
preflight_allow_cgroup_v1: true
# Its clock is the machine's; no time service can run beside it.
preflight_expect_time_service: false
node_fail_cgroup_v1: false
node_cgroup_driver: cgroupfs
container_runtime_cgroup_driver: cgroupfs
node_protect_kernel_defaults: false

# Lowering OOM scores needs CAP_SYS_RESOURCE, and so does raising the limit of open files.
container_runtime_restrict_oom_score: true
container_runtime_oom_score_adjust: 0
container_runtime_open_files: 20000
control_plane_oom_score_adjust: 0
control_plane_open_files: 20000
etcd_oom_score_adjust: 0
etcd_open_files: 20000
node_oom_score_adjust: 0
kube_proxy_oom_score_adjust: 0
dns_cache_oom_score_adjust: 0
# The conntrack table's size is the machine's.
kube_proxy_conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}

# No systemd-logind, so nothing can hold a shutdown back.
node_shutdown_grace_period: 0s
node_shutdown_grace_period_critical_pods: 0s
# All hosts share the machine's memory and disk.
node_system_reserved: {cpu: 50m, memory: 64Mi}
node_kube_reserved: {cpu: 50m, memory: 64Mi}
node_eviction_hard: {memory.available: 100Mi, nodefs.available: 2%, imagefs.available: 2%}
