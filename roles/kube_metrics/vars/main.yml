---
__kube_metrics_endpoints: "{{ lookup('plainkube.cluster._compute', 'metrics_endpoints') }}"
__kube_metrics_of_pods: "{{ __kube_metrics_endpoints | selectattr('namespace') | list }}"

__kube_metrics_pod_targets:
  cluster: "{{ plainkube_cluster_name }}"
  node: "{{ inventory_hostname }}"
  port: "{{ cluster_ports['pod-targets'].http }}"
  proxy: "{{ plainkube_address }}:{{ cluster_ports['metrics-proxy'].https }}"
  # Without their hosts, so that a new host does not restart the unit on all others.
  endpoints: "{{ __kube_metrics_of_pods | map('combine', {'hosts': []}) | list }}"

__kube_metrics_pod:
  priorityClassName: system-cluster-critical
  tolerations:
    - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
    # Without this, the loss of a host would leave the cluster without these metrics for five minutes.
    - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
    - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
  securityContext: {runAsNonRoot: true, runAsUser: 65534, seccompProfile: {type: RuntimeDefault}}
__kube_metrics_container:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
__kube_metrics_annotations:
  # A drain would refuse to discard the emptyDir of metrics-server.
  cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
  # These pods only read the cluster's CA when they start, so they are replaced when it changes.
  plainkube.io/trusts: "{{ lookup('plainkube.cluster._compute', 'keys', 'cluster') | hash('sha256') }}"

# What kube-state-metrics reads. Secrets and ConfigMaps are left out: it would be allowed to read their contents.
__kube_metrics_state_resources:
  "": [limitranges, namespaces, nodes, persistentvolumeclaims, persistentvolumes, pods, replicationcontrollers, resourcequotas, services]
  apps: [daemonsets, deployments, replicasets, statefulsets]
  autoscaling: [horizontalpodautoscalers]
  batch: [cronjobs, jobs]
  certificates.k8s.io: [certificatesigningrequests]
  discovery.k8s.io: [endpointslices]
  networking.k8s.io: [ingresses, networkpolicies]
  policy: [poddisruptionbudgets]
  storage.k8s.io: [storageclasses, volumeattachments]
