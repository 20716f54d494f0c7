---
argument_specs:
  main:
    short_description: Traefik as the ingress controller, on the hosts' own ports
    description:
      - >-
        Creates a DaemonSet for each instance. It serves Ingresses and the Gateway API on ports of the ingress hosts, and changes its configuration without
        closing a connection. See C(docs/ingress.md).
      - Applied to the API from the controller, once per cluster. Waits until every host runs the new configuration, one host after the other.
      - >-
        Removes instances that are no longer in the list. An empty list removes everything except the CRDs of the Gateway API, because deleting these would
        delete every route in the cluster.
    options:
      ingress_traefik_instances:
        type: list
        elements: dict
        # +derived: "{{ cluster_facts.ingress_instances if plainkube_ingress == 'traefik' else [] }}"
        # +syntax: free
        description: The instances, as in C(cluster_facts.ingress_instances).
      ingress_traefik_image:
        type: str
        # +derived: "{{ 'traefik' | plainkube.cluster._compute('image_reference', cluster_versions.traefik, cluster_facts.image_sources) }}"
        # +syntax: image
        description: Image of Traefik.
      ingress_traefik_gateway_api_version:
        type: str
        # +derived: "{{ cluster_versions['gateway-api'] }}"
        # +syntax: release
        description: Release of the Gateway API whose CRDs are installed (standard channel). Newer CRDs in the cluster are not changed.
      ingress_traefik_path_matching:
        type: str
        choices: [auto, strict, legacy]
        default: auto
        description:
          - >-
            How the prefixes of Ingresses are matched. V(strict) compares whole path elements, as Kubernetes specifies. With V(legacy), the Prefix C(/api) also
            matches C(/apiary).
          - With V(auto), new instances are strict, and existing ones keep their matching. A change replaces the pods. See C(docs/ingress.md).
      ingress_traefik_accept_seconds:
        type: int
        default: 15
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Seconds for which a pod that is shutting down still accepts requests, while its ping port returns 503, so that load balancers can stop using it.
      ingress_traefik_grace_seconds:
        type: int
        default: 300
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Seconds after that in which requests and websockets can finish.
      ingress_traefik_read_timeout_seconds:
        type: int
        default: 3600
        # +syntax: 0..
        description:
          - Seconds until a request with its body must have arrived. 0 means no limit. Longer uploads are cut.
      ingress_traefik_write_timeout_seconds:
        type: int
        default: 0
        # +syntax: 0..
        description:
          - Seconds until a response must have been sent. 0 means no limit.
      ingress_traefik_idle_timeout_seconds:
        type: int
        default: 620
        # +syntax: 0..
        description:
          - >-
            Seconds for which an idle client connection is kept. It must be longer than load balancers in front keep theirs. Otherwise, a request can meet a
            connection that is closing.
      ingress_traefik_keep_alive_seconds:
        type: int
        # +derived: "{{ ingress_traefik_accept_seconds // 2 }}"
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - >-
            Seconds after which a client is asked, in a response, to open a new connection. 0 means never. If it is less than
            O(ingress_traefik_accept_seconds), no busy connection is closed unannounced during a rollout. The disadvantage is more new connections. 0 is safe
            if everything in front selects a host for each request.
      ingress_traefik_backend_dial_timeout_seconds:
        type: int
        default: 1
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Seconds until a connection to a pod must be established before another pod is tried.
      ingress_traefik_backend_idle_timeout_seconds:
        type: int
        default: 90
        # +syntax: 0..
        # +marks: [tuning]
        description: Seconds for which an idle connection to a pod is kept.
      ingress_traefik_attempts:
        type: int
        default: 5
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Maximum number of attempts for a request of which nothing could be sent, each with another pod if possible. V(1) disables retries.
      ingress_traefik_throttle_milliseconds:
        type: int
        default: 500
        # +syntax: 0..
        # +marks: [tuning]
        description:
          - Minimum time between two configuration changes. Requests can be sent to a deleted pod for this long.
      ingress_traefik_tls_minimum_version:
        type: str
        choices: ["1.2", "1.3"]
        default: "1.2"
        description:
          - Minimum TLS version.
      ingress_traefik_tls_cipher_suites:
        type: list
        elements: str
        # +derived: "{{ cluster_cipher_suites }}"
        # +syntax: {"[]": word}
        description: Cipher suites for TLS 1.2. TLS 1.3 chooses for itself.
      ingress_traefik_access_log:
        type: bool
        default: true
        description: Write one line of JSON for each request.
      ingress_traefik_access_log_headers:
        type: list
        elements: str
        default: [X-Request-Id, User-Agent]
        # +syntax: {"[]": word}
        description:
          - Request headers in the access log. All others are left out, because some contain secrets.
      ingress_traefik_tracing_endpoint:
        type: str
        default: ""
        # +syntax: url?
        description:
          - URL of an OpenTelemetry collector (OTLP over HTTP) for traces. Trace IDs are created without it too.
      ingress_traefik_tracing_sample_rate:
        type: float
        default: 0.0
        # +syntax: 0..1
        description:
          - Fraction of the requests, from 0 to 1, whose traces are sent.
      ingress_traefik_log_level:
        type: str
        choices: [DEBUG, INFO, WARN, ERROR]
        default: INFO
        # +marks: [tuning]
        description:
          - Log level.
      ingress_traefik_middlewares:
        type: dict
        default: {}
        # +syntax: free
        description:
          - >-
            Middlewares by name, in the syntax of Traefik. To use one, set the annotation C(traefik.ingress.kubernetes.io/router.middlewares) of an Ingress to
            C(name@file).
      ingress_traefik_every_request:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": word}
        description:
          - >-
            Names from O(ingress_traefik_middlewares) that apply to every HTTP and HTTPS request. They also apply to the health checks on ports 80 and 443, so
            an address list must include the hosts of the cluster.
      ingress_traefik_ingress_nginx_options:
        type: dict
        default: {}
        # +syntax: free
        description:
          - Further options of Traefik's provider C(kubernetesIngressNGINX), for instances with C(ingress_nginx). They override those that the role sets.
          - C(docs/ingress-migration.md) explains when you need them.
      ingress_traefik_extra_config:
        type: dict
        default: {}
        # +syntax: free
        description: Settings of Traefik's static configuration, which are merged with the role's. See C(docs/configuration.md).
      ingress_traefik_tolerations:
        type: list
        elements: dict
        default:
          - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
          - {key: node-role.kubernetes.io/ingress, operator: Exists, effect: NoSchedule}
        # +syntax: {"[].key": "label_key?", "[].value": label_value, "[].effect": "taint_effect?", "[].operator": "toleration_operator?"}
        description: Taints that Traefik's pods tolerate.
      ingress_traefik_cpu_request:
        type: str
        default: 200m
        # +syntax: cpu
        # +marks: [tuning]
        description:
          - CPU request of a pod.
      ingress_traefik_memory_request:
        type: str
        default: 128Mi
        # +syntax: bytes
        # +marks: [tuning]
        description:
          - Memory request of a pod.
      ingress_traefik_memory_limit:
        type: str
        default: 1Gi
        # +syntax: bytes
        description:
          - Memory limit of a pod.
      ingress_traefik_buffers_size:
        type: str
        default: 4Gi
        # +syntax: bytes
        description:
          - >-
            Maximum disk space for buffered requests and responses on a host. The kubelet replaces a pod that uses more. Traefik buffers only if a middleware
            or an annotation of ingress-nginx requires it.
