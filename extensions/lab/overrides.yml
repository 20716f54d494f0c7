---
# Settings for containers that share a kernel. Your own hosts need none of these.

# Containers have no module folder: extensions/lab/lab.py loads the modules on the machine.
host_kernel_modules: []
# These keys apply to the whole machine, so the lab does not change them.
host_sysctls:
  kernel.keys.root_maxbytes: ""
  kernel.keys.root_maxkeys: ""
  kernel.panic: ""
  kernel.panic_on_oops: ""
  vm.overcommit_memory: ""
  vm.panic_on_oom: ""

# Containers have the swap and the cgroup version of the machine, which is also the controller.
preflight_allow_swap: "{{ lookup('ansible.builtin.file', '/proc/swaps').splitlines() | length > 1 }}"
preflight_allow_cgroup_v1: "{{ '/sys/fs/cgroup/cgroup.controllers' is not ansible.builtin.exists }}"
# The clock belongs to the machine, so containers cannot run a time service.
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
node_dns_oom_score_adjust: 0
# The size of the conntrack table belongs to the machine.
kube_proxy_conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}

# Without systemd-logind, nothing can delay a shutdown.
node_shutdown_grace_period: 0s
node_shutdown_grace_period_critical_pods: 0s
# All hosts share the machine's memory and disk.
node_system_reserved: {cpu: 50m, memory: 64Mi}
node_kube_reserved: {cpu: 50m, memory: 64Mi}
node_eviction_hard: {memory.available: 100Mi, nodefs.available: 2%, imagefs.available: 2%}

# With hardening: the kernel's settings belong to the machine, and the lab's tools log in as root.
host_hardening_skip: [kernel, ssh-root-login]
