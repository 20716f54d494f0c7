---
argument_specs:
  main:
    short_description: What all ingress controllers have in common
    description:
      - Applies the objects of an ingress controller, removes instances that are no longer wanted, and waits until the pods on all ingress hosts are up to date.
      - The roles C(ingress_traefik) and C(ingress_nginx) use it with their own settings. Run one of these instead of this role.
    options:
      ingress_controller_name:
        type: str
        choices: [traefik, nginx]
        required: true
        description: >-
          The ingress controller, by the name of its record.
          Its permissions come from the ClusterRoles C(plainkube:ingress-NAME) and C(plainkube:ingress-NAME-namespace).
      ingress_controller_instances:
        type: list
        elements: dict
        description: The instances, as in C(cluster_facts.ingress_instances). With an empty list, everything is removed.
      ingress_controller_labels:
        type: dict
        required: true
        description: Labels of all objects of an instance, in addition to its name.
      ingress_controller_termination_seconds:
        type: int
        description: Termination grace period of the pods, in seconds.
        default: 330
      ingress_controller_strict_instances:
        type: list
        elements: str
        description: Names of the Traefik instances that match paths strictly. Their IngressClasses get an annotation that says so.
        default: []
