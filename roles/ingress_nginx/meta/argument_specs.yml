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
        # +derived: "{{ cluster_facts.ingress_instances if plainkube_ingress == 'nginx' else [] }}"
        # +syntax: free
        description: The instances, as in C(cluster_facts.ingress_instances). Instances that are no longer in the list are removed.
      ingress_nginx_version:
        type: str
        # +derived: "{{ cluster_versions['nginx-ingress'] }}"
        # +syntax: word
        description: Release of the controller.
      ingress_nginx_image:
        type: str
        # +derived: "docker.io/nginx/nginx-ingress:{{ ingress_nginx_version }}"
        # +syntax: image
        description:
          - Image of the controller. Nodes pull it from a registry, because there is no archive of it.
      ingress_nginx_accept_seconds:
        type: int
        default: 15
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Seconds for which a pod that is shutting down still accepts connections, while its ping port returns 503.
      ingress_nginx_grace_seconds:
        type: int
        default: 300
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Seconds after that in which requests and websockets can finish. Remaining ones are cut.
      ingress_nginx_worker_connections:
        type: int
        default: 16384
        # +syntax: 1..
        description:
          - >-
            Maximum number of connections of each worker, including those to Services and those of idle clients. There is a worker for each CPU. If none is
            free, new clients get an error. The limit of open files is derived from this value.
      ingress_nginx_worker_shutdown_timeout:
        type: str
        default: 1h
        # +syntax: nginx_duration
        # +marks: [tuning]
        description:
          - >-
            How long old workers keep their websockets and requests after a reload. Each reload leaves a set of workers for up to this time, and each set
            keeps the whole configuration in memory. With many changes an hour and many long connections, increase O(ingress_nginx_memory_limit).
      ingress_nginx_keepalive_min_timeout:
        type: str
        default: 3s
        # +syntax: nginx_duration
        # +marks: [tuning]
        description:
          - >-
            How long a client connection stays open after its last request, even if its worker is shutting down. Otherwise, a client can send
            its next request on a closed connection. Such a worker only knows the former pods, so keep this below the C(preStop) delay of your applications.
      ingress_nginx_keepalive_timeout:
        type: str
        default: 75s
        # +syntax: nginx_duration
        # +marks: [tuning]
        description:
          - Time after which an idle client connection is closed.
      ingress_nginx_read_timeout_seconds:
        type: int
        default: 3600
        # +syntax: 0..
        description:
          - Seconds without data from a backend after which a response is aborted.
      ingress_nginx_send_timeout_seconds:
        type: int
        default: 3600
        # +syntax: 0..
        description:
          - Seconds in which a backend accepts no data after which a request is aborted.
      ingress_nginx_body_size:
        type: str
        default: "0"
        # +syntax: nginx_size
        description:
          - Maximum size of a request body, such as V(8m). V(0) means no limit, as with Traefik.
      ingress_nginx_cluster_ip:
        type: bool
        default: false
        description:
          - >-
            Send to the address of a Service instead of to its pods, so that pods that come and go need no reload. An admission policy writes the annotation
            C(nginx.org/use-cluster-ip) into Ingresses of these classes that do not have it. It needs Kubernetes 1.36.
          - >-
            Ingresses that were there before get it with their next change. It does not work for a headless Service, and a pod that stops can lose
            requests. If this is off, the role removes the annotations that the policy has written.
      ingress_nginx_custom_resources:
        type: bool
        default: false
        description:
          - Install F5's CRDs (VirtualServer, TransportServer, Policy) and serve these resources too.
      ingress_nginx_snippets:
        type: bool
        default: false
        description:
          - Allow snippets of NGINX configuration in Ingresses. Anybody who may write an Ingress can then read all Secrets that the controller can read.
      ingress_nginx_config_safety:
        type: bool
        default: true
        description:
          - >-
            Test the whole configuration for each Ingress, and skip faulty Ingresses. Without it, one faulty Ingress can stop all others. With 500
            Ingresses, a pod needs more than a minute to start instead of two seconds.
      ingress_nginx_access_log:
        type: bool
        default: true
        description:
          - Write a line of JSON with a request ID for each request.
      ingress_nginx_config:
        type: dict
        default: {}
        # +syntax: free
        description: Further entries of the controller's ConfigMap, or others than those that the role sets. Snippets are added to those of the role.
      ingress_nginx_tolerations:
        type: list
        elements: dict
        default:
          - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
          - {key: node-role.kubernetes.io/ingress, operator: Exists, effect: NoSchedule}
        # +syntax: {"[].key": "label_key?", "[].value": label_value, "[].effect": "taint_effect?", "[].operator": "toleration_operator?"}
        description:
          - Taints that the pods tolerate.
      ingress_nginx_cpu_request:
        type: str
        default: 200m
        # +syntax: cpu
        # +marks: [tuning]
        description:
          - CPU request of a pod.
      ingress_nginx_memory_request:
        type: str
        default: 256Mi
        # +syntax: bytes
        # +marks: [tuning]
        description:
          - Memory request of a pod.
      ingress_nginx_memory_limit:
        type: str
        default: 2Gi
        # +syntax: bytes
        description:
          - Memory limit of a pod, including old workers.
