---
argument_specs:
  main:
    short_description: What all ingress controllers have in common
    description:
      - Applies the objects of an ingress controller, removes instances that are no longer wanted, and waits until the pods on all ingress hosts are up to date.
      - The roles C(ingress_traefik) and C(ingress_nginx) use it with their own settings. Run one of these instead of this role.
      - The role C(control_plane) runs its ingress guard, which keeps the host names and backends of different namespaces apart.
    # +marks: [per_cluster]
    options:
      ingress_controller_name:
        type: str
        choices: [traefik, nginx]
        # +marks: [not_installed]
        required: true
        description: >-
          The ingress controller, by the name of its record.
          Its permissions come from the ClusterRoles C(plainkube:ingress-NAME) and C(plainkube:ingress-NAME-namespace).
      ingress_controller_instances:
        type: list
        elements: dict
        # +derived: "{{ cluster_facts.ingress_instances }}"
        # +syntax: free
        description: The instances, as in C(cluster_facts.ingress_instances). With an empty list, everything is removed.
      ingress_controller_labels:
        type: dict
        # +syntax: {"{}": label_key, ".*": label_value}
        # +marks: [not_installed]
        required: true
        description: Labels of all objects of an instance, in addition to its name.
      ingress_controller_termination_seconds:
        type: int
        default: 330
        # +syntax: 0..
        # +marks: [tuning]
        description: Termination grace period of the pods, in seconds.
      ingress_controller_strict_instances:
        type: list
        elements: str
        default: []
        # +syntax: free
        description: Names of the Traefik instances that match paths strictly. Their IngressClasses get an annotation that says so.
      ingress_controller_reserved_hosts:
        type: list
        elements: dict
        default: []
        # +syntax: {"[].host": host_or_all, "[].namespaces[]": namespace}
        description:
          - >-
            Host names that only certain namespaces may use, and that these share, in Ingresses of any class and in routes of the Gateway API. Any other
            name belongs to the first namespace that uses it. See C(docs/ingress.md).
        options:
          host:
            type: str
            required: true
            description:
              - Host name, for example C(shop.example.org). It includes all names below it. V(*) stands for all names.
          namespaces:
            type: list
            elements: str
            required: true
            description:
              - Namespaces that may use it.
      ingress_controller_https_redirect:
        type: bool
        default: true
        description: Redirect plain HTTP to HTTPS for the host names that an Ingress lists under C(tls).
      ingress_controller_log_queries:
        type: bool
        default: false
        description: Write query strings to the access log. They often contain tokens.
