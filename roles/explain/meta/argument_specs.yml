---
argument_specs:
  main:
    short_description: Explain what runs on a host, why a node is NotReady, and the path of packets to a Service
    description:
      - >-
        By default, describes a host with the module C(host_info). With C(tasks_from=service), traces a Service with
        C(service_info) and C(service_path_info). With C(tasks_from=node), says why a node is NotReady, or was last time.
      - Changes nothing.
    # +syntax: checked_elsewhere
    # +marks: [not_installed]
    options:
      explain_service:
        type: str
        default: ""
        description: Namespace and name of the Service to explain, as in V(kube-system/kube-dns).
      explain_only_host:
        type: str
        default: all
        description:
          - Name of the host to explain, or V(all).
          - With V(all), a Service is explained in full from the first control-plane host. For all other hosts, only differences are shown.
      explain_kubeconfig:
        type: path
        # +derived: "{{ cluster_admin_kubeconfig }}"
        # +syntax: free
        description: Kubeconfig file on the controller.
      explain_dns_servers:
        type: list
        elements: str
        # +derived: "{{ cluster_facts.dns_addresses }}"
        # +syntax: {"[]": address}
        # +marks: [per_host]
        description: Addresses of the name servers that pods use.
