---
argument_specs:
  main:
    short_description: The differences between two clusters in versions, settings and objects
    description:
      - Reads the APIs of both clusters from the controller, and changes nothing. See C(docs/twin.md).
    options:
      compare_clusters_kubeconfig:
        type: path
        description: Kubeconfig of an administrator of one cluster. By default, that of the inventory's cluster.
      compare_clusters_other_kubeconfig:
        type: path
        description: Kubeconfig of an administrator of the other cluster.
      compare_clusters_ignore:
        type: list
        elements: str
        description: Patterns for what is not compared, such as V(Namespace ci), V(Secret */*-tls) or V(Version kernel).
      compare_clusters_strict:
        type: bool
        description: Fail if something differs or cannot be read.
