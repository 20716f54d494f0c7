---
argument_specs:
  main:
    short_description: Audit all Ingresses, and what changes when Traefik serves them
    description:
      - Reads the cluster once and changes nothing in it.
      - Fails after the reports are written if a finding is at least as severe as O(ingress_audit_fail_on).
    # +syntax: checked_elsewhere
    # +marks: [not_installed]
    options:
      ingress_audit_kubeconfig:
        type: path
        # +derived: "{{ cluster_admin_kubeconfig }}"
        # +syntax: free
        description: Kubeconfig file on the controller. It can be for any cluster.
      ingress_audit_manifests:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": line}
        description: Files and folders on the controller with manifests to audit instead of a cluster, such as the saved output of Helm or kustomize.
      ingress_audit_manifests_namespace:
        type: str
        default: default
        description: Namespace of the objects in O(ingress_audit_manifests) that name none.
      ingress_audit_cluster_name:
        type: str
        # +derived: "{{ 'Manifests' if ingress_audit_manifests else plainkube_cluster_name }}"
        description: Name of the cluster in reports.
      ingress_audit_namespaces:
        type: list
        elements: str
        default: []
        description: Patterns for the namespaces whose Ingresses are audited. By default, all.
      ingress_audit_secrets:
        type: str
        choices: [nothing, names, certificates]
        default: certificates
        description: >-
          V(certificates) reads the certificates in TLS Secrets, V(names) only checks whether Secrets exist, V(nothing) skips them. Keys and certificates are
          never shown.
      ingress_audit_expiry_days:
        type: int
        default: 21
        # +syntax: 1..
        description: A certificate that expires within this number of days is a finding.
      ingress_audit_allow_snippets:
        type: bool
        default: false
        description: Whether Traefik's provider for ingress-nginx will allow snippets.
      ingress_audit_allow_cross_namespace:
        type: bool
        default: false
        description: Whether Traefik's provider for ingress-nginx will allow Secrets from other namespaces.
      ingress_audit_destination:
        type: str
        choices: [traefik, nginx]
        # +derived: "{{ 'nginx' if plainkube_ingress == 'nginx' else 'traefik' }}"
        description: Controller that replaces ingress-nginx. V(nginx) is F5's NGINX Ingress Controller. By default, the one in C(plainkube_ingress).
      ingress_audit_compare:
        type: bool
        default: false
        description: >-
          Whether the other controller of O(ingress_audit_destination) is judged too. The reports then show both verdicts for each Ingress.
      ingress_audit_in_front:
        type: str
        choices: [unknown, nothing, proxy, proxy_protocol]
        # +derived: >-
        # +  {{ 'unknown' if not cluster_facts.topology.edge
        # +     else 'proxy_protocol' if __ingress_audit_sends_addresses and __ingress_audit_sends_addresses is all
        # +     else 'proxy' }}
        description:
          - What is between clients and Traefik. Address lists and rate limits depend on the source address of connections.
          - >-
            V(nothing) if that address is preserved, V(proxy) for a proxy that replaces it with its own, V(proxy_protocol) for one that sends the PROXY
            protocol. The default depends on the inventory. It is V(unknown) without edge hosts, V(proxy_protocol) if all services of the edge that may
            forward traffic to ingress hosts send the PROXY protocol, and otherwise V(proxy).
      ingress_audit_configured_options:
        type: list
        elements: str
        default: []
        description: >-
          Options of ingress-nginx whose equivalent is configured in Traefik, or not needed, for example V(hsts). They are no longer findings. The names are in
          C(docs/ingress-annotations.md).
      ingress_audit_controllers:
        type: list
        elements: str
        # +derived: >-
        # +  {{ ['k8s.io/ingress-nginx'] + cluster_facts.ingress_instances | selectattr('ingress_nginx') | map(attribute='ingress_nginx_controller') | list }}
        description: >-
          Controllers in IngressClasses of ingress-nginx that Traefik will serve. By default, V(k8s.io/ingress-nginx) and each C(ingress_nginx_controller) in
          C(plainkube_ingress_instances).
      ingress_audit_fail_on:
        type: str
        choices: [critical, high, medium, low, never]
        default: never
        description: The lowest severity of a finding with which the run fails.
      ingress_audit_report_html:
        type: str
        default: ""
        description: File for an HTML report, one self-contained page. Empty for none.
      ingress_audit_report_json:
        type: str
        default: ""
        description: File for a JSON report. Empty for none.
      ingress_audit_report_junit:
        type: str
        default: ""
        description: File for a JUnit XML report, for CI. Empty for none.
      ingress_audit_report_sarif:
        type: str
        default: ""
        description: File for a SARIF report, for code scanning and editors. Empty for none.
      ingress_audit_report_folder:
        type: str
        default: ""
        description: Folder for an HTML page about each namespace, for its team. Empty for none.
