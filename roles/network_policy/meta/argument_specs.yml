---
argument_specs:
  main:
    short_description: NetworkPolicies enforced on a node, with every network
    description:
      - Runs kube-router's firewall in addition to the pod network. If kube-router is the pod network, its process does both, and this role does nothing.
      - If you switch it off, the rules are removed from the kernel, so that outdated policies do not block pods.
    options:
      network_policy_enabled:
        type: bool
        # +derived: "{{ cluster_facts.enforces_policies }}"
        description:
          - Enforce NetworkPolicies. With C(plainkube_network=none), your own network must do that.
          - Must be the same on all nodes.
