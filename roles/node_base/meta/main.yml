---
galaxy_info:
  standalone: false
  description: An old name, whose work the roles of a node do
argument_specs:
  main:
    short_description: An old name, whose work the roles of a node do
    description: Only warns. Each role of a node installs its own binaries and certificates.
    options:
      node_base_certificate_days:
        type: int
        description: The default lifetime in days of the certificates of the kubelet, kube-proxy and the pod network.
