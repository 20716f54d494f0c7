---
# For hosts outside the cluster, which need no kernel settings for Kubernetes.
- name: Install the rollback at boot and the metrics about certificates
  plainkube.cluster._component:
    name: [rollback, certificate-metrics]
