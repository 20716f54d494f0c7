---
# The control plane's needs grow with the cluster; other hosts do not have them.
__node_kube_memory: >-
  {{ cluster_host_facts['memtotal_mb']
     | plainkube.cluster._compute('kube_reserved', node_maximum_pods, __cluster_peers.nodes | length if cluster_is_control_plane else 0) }}Mi

# Unused images are removed well before a full disk taints the node (evictionHard). Five log files are kept for each container, and older
# ones are compressed. Kubernetes' default of 10 MiB is enough for eight minutes of an ingress controller with 100 requests a second.
__node_more_config: >-
  {{ {'imageGCHighThresholdPercent': 75, 'imageGCLowThresholdPercent': 65, 'containerLogMaxSize': '100Mi'} | combine(__node_swap) }}
__node_swap: "{{ {'failSwapOn': false} if preflight_allow_swap | default(false) | bool else {} }}"

__node_shutdown_seconds: >-
  {{ {'shutdownGracePeriod': node_shutdown_grace_period} | combine(node_extra_config) | plainkube.cluster._compute('shutdown_seconds') }}
# unattended-upgrades limits the delay of a shutdown to 30 s. With less than it needs, the kubelet does not delay it at all.
__node_sets_shutdown_delay: "{{ __node_shutdown_seconds | int > 30 }}"

__node_resolver_file: "{{ node_extra_config.resolvConf | default(node_resolv_conf) }}"
__node_resolver_copy: /var/lib/plainkube-name-servers/resolv.conf
# What the inventory spells out reaches pods as it is. A file of the host only does as a checked copy.
__node_pod_resolver_file: >-
  {{ __node_resolver_file if plainkube_dns_servers or 'resolvConf' in node_extra_config or not __node_resolver_file else __node_resolver_copy }}
# The servers that the first name server of pods asks. Without the other role's variables, those of its defaults.
__node_upstreams: >-
  {{ (node_dns_upstreams | default([]) if plainkube_node_dns | bool else dns_upstreams | default([]) | difference(['/etc/resolv.conf']))
     or plainkube_dns_servers or ['/etc/resolv.conf'] }}
__node_address: "{{ (node_extra_arguments['node-ip'] | default(node_extra_arguments['node_ip']) | default(plainkube_address)).split(',') | first }}"

# Only used at registration. The API server does not allow a kubelet to set any other labels.
__node_registration_labels: "{{ {'topology.kubernetes.io/zone': node_zone} if node_zone else {} }}"
__node_registration_taints: "{{ node_taints + ([] if cluster_is_worker else [{'key': 'node-role.kubernetes.io/control-plane', 'effect': 'NoSchedule'}]) }}"

__node_client_certificate: "{{ __preflight_facts.facts.identity.kubelet | default('') }}"
__node_has_wrong_signer: "{{ __node_client_certificate | plainkube.cluster._compute('wrong_signer', plainkube_state_dir) }}"
__node_token_generation: "{{ lookup('plainkube.cluster._compute', 'keys', 'kubelets') }}"
__node_is_locked_out: "{{ __node_client_certificate | plainkube.cluster._compute('locked_out', plainkube_state_dir) }}"
