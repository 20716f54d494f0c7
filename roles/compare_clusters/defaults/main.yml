---
# The differences between two clusters. Documented in meta/argument_specs.yml.
compare_clusters_kubeconfig: "{{ cluster_admin_kubeconfig }}"
compare_clusters_other_kubeconfig: ""
compare_clusters_ignore: []
compare_clusters_strict: false
