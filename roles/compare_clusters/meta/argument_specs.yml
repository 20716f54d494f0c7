---
argument_specs:
  main:
    short_description: The differences between two clusters in versions, settings and objects
    description:
      - Reads the APIs of both clusters from the controller, and changes nothing. See C(docs/twin.md).
    # +marks: [not_installed]
    options:
      compare_clusters_kubeconfig:
        type: path
        # +derived: "{{ cluster_admin_kubeconfig }}"
        # +syntax: free
        description: Kubeconfig of an administrator of one cluster. By default, that of the inventory's cluster.
      compare_clusters_other_kubeconfig:
        type: path
        default: ""
        # +syntax: free
        description: Kubeconfig of an administrator of the other cluster.
      compare_clusters_ignore:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": object_pattern}
        description: Patterns for what is not compared, such as V(Namespace ci), V(Secret */*-tls) or V(Version kernel).
      compare_clusters_strict:
        type: bool
        default: false
        description: Fail if something differs or cannot be read.
