---
# What proves that the cluster can do without this host.
__maintain_gates: "{{ (['etcd-others'] if cluster_is_etcd else []) + (['kube-apiserver-others'] if cluster_is_control_plane else []) }}"
