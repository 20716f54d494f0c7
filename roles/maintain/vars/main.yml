---
# What proves that the cluster can do without this host.
__maintain_gates: "{{ (['etcd-others'] if cluster_is_etcd else []) + (['kube-apiserver-others'] if cluster_is_control_plane else []) }}"
__maintain_reboots: "{{ maintain_reboot == 'always' or (maintain_reboot == 'due' and __maintain_installed.reboot | length > 0) }}"
