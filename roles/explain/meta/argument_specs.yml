---
argument_specs:
  main:
    short_description: Explain what runs on a host, why a node is NotReady, and the path of packets to a Service
    description:
      - >-
        By default, describes a host with the module C(host_info). With C(tasks_from=service), traces a Service with
        C(service_info) and C(service_path_info). With C(tasks_from=node), says why a node is NotReady, or was last time.
      - Changes nothing.
    options:
      explain_service:
        type: str
        description: Namespace and name of the Service to explain, as in V(kube-system/kube-dns).
      explain_only_host:
        type: str
        description:
          - Name of the host to explain, or V(all).
          - With V(all), a Service is explained in full from the first control-plane host. For all other hosts, only differences are shown.
      explain_kubeconfig:
        type: path
        description: Kubeconfig file on the controller.
      explain_dns_servers:
        type: list
        elements: str
        description: Addresses of the name servers that pods use.
