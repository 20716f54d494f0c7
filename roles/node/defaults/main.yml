---
# The kubelet. Documented in meta/argument_specs.yml.
node_zone: "{{ plainkube_zone }}"
node_taints: "{{ plainkube_node_taints }}"
node_cgroup_driver: systemd
node_fail_cgroup_v1: "{{ not preflight_allow_cgroup_v1 | default(false) | bool }}"
node_protect_kernel_defaults: true
node_maximum_pods: 110
node_pod_pids_limit: 4096
node_resolv_conf: "{{ '/etc/kubernetes/resolv.conf' if plainkube_dns_servers else cluster_resolver_file }}"
node_search_domains: []
node_system_reserved: {cpu: 200m, memory: 512Mi, ephemeral-storage: 1Gi}
node_kube_reserved: {cpu: 200m, memory: "{{ __node_kube_memory }}", ephemeral-storage: 1Gi}
node_eviction_hard: {memory.available: 200Mi, nodefs.available: 10%, nodefs.inodesFree: 5%, imagefs.available: 15%}
node_shutdown_grace_period: 60s
node_shutdown_grace_period_critical_pods: 20s
node_extra_config: {}
node_extra_arguments: {}
node_oom_score_adjust: -999
node_certificate_days: "{{ plainkube_certificate_days }}"
