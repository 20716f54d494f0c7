---
argument_specs:
  main:
    short_description: F5's open-source NGINX Ingress Controller as a DaemonSet on the ingress hosts
    description:
      - >-
        Applied to the API from the controller, once per cluster. The open-source build reloads NGINX when an Ingress or the pods of its Services change.
        C(docs/ingress-nginx.md) describes what that means for clients. Traefik does not need reloads.
    options:
      ingress_nginx_instances:
        type: list
        elements: dict
        description: The instances, as in C(cluster_facts.ingress_instances). Instances that are no longer in the list are removed.
      ingress_nginx_version:
        type: str
        description: Release of the controller.
      ingress_nginx_image:
        type: str
        description:
          - Image of the controller. Nodes pull it from a registry, because there is no archive of it.
      ingress_nginx_accept_seconds:
        type: int
        description:
          - Seconds for which a pod that is shutting down still accepts connections, while its ping port returns 503.
      ingress_nginx_grace_seconds:
        type: int
        description:
          - Seconds after that in which requests and websockets can finish. Remaining ones are cut.
      ingress_nginx_worker_connections:
        type: int
        description:
          - >-
            Maximum number of connections of each worker, including those to Services and those of idle clients. There is a worker for each CPU. If none is
            free, new clients get an error. The limit of open files is derived from this value.
      ingress_nginx_worker_shutdown_timeout:
        type: str
        description:
          - >-
            How long old workers keep their websockets and requests after a reload. Each reload leaves a set of workers for up to this time, and each set
            keeps the whole configuration in memory. With many changes an hour and many long connections, increase O(ingress_nginx_memory_limit).
      ingress_nginx_keepalive_min_timeout:
        type: str
        description:
          - >-
            How long a client connection stays open after its last request, even if its worker is shutting down. Otherwise, a client can send
            its next request on a closed connection. Such a worker only knows the former pods, so keep this below the C(preStop) delay of your applications.
      ingress_nginx_keepalive_timeout:
        type: str
        description:
          - Time after which an idle client connection is closed.
      ingress_nginx_read_timeout_seconds:
        type: int
        description:
          - Seconds without data from a backend after which a response is aborted.
      ingress_nginx_send_timeout_seconds:
        type: int
        description:
          - Seconds in which a backend accepts no data after which a request is aborted.
      ingress_nginx_body_size:
        type: str
        description:
          - Maximum size of a request body, such as V(8m). V(0) means no limit, as with Traefik.
      ingress_nginx_cluster_ip:
        type: bool
        description:
          - >-
            Send to the address of a Service instead of to its pods, so that pods that come and go need no reload. An admission policy writes the annotation
            C(nginx.org/use-cluster-ip) into Ingresses of these classes that do not have it. It needs Kubernetes 1.36.
          - >-
            Ingresses that were there before get it with their next change. It does not work for a headless Service, and a pod that stops can lose
            requests. If this is off, the role removes the annotations that the policy has written.
      ingress_nginx_custom_resources:
        type: bool
        description:
          - Install F5's CRDs (VirtualServer, TransportServer, Policy) and serve these resources too.
      ingress_nginx_snippets:
        type: bool
        description:
          - Allow snippets of NGINX configuration in Ingresses. Anybody who may write an Ingress can then read all Secrets that the controller can read.
      ingress_nginx_config_safety:
        type: bool
        description:
          - >-
            Test the whole configuration for each Ingress, and skip faulty Ingresses. Without it, one faulty Ingress can stop all others. With 500
            Ingresses, a pod needs more than a minute to start instead of two seconds.
      ingress_nginx_access_log:
        type: bool
        description:
          - Write a line of JSON with a request ID for each request.
      ingress_nginx_config:
        type: dict
        description: Further entries of the controller's ConfigMap, or others than those that the role sets. Snippets are added to those of the role.
      ingress_nginx_tolerations:
        type: list
        elements: dict
        description:
          - Taints that the pods tolerate.
      ingress_nginx_cpu_request:
        type: str
        description:
          - CPU request of a pod.
      ingress_nginx_memory_request:
        type: str
        description:
          - Memory request of a pod.
      ingress_nginx_memory_limit:
        type: str
        description:
          - Memory limit of a pod, including old workers.
