---
argument_specs:
  main:
    short_description: Apply audit rules as admission policies that warn, audit or deny
    description:
      - Creates an admission policy for each audit rule that needs only one object.
      - A policy has no effect in a namespace until its label C(plainkube.io/guard-rails) is V(warn), V(audit) or V(deny).
    # +marks: [not_installed]
    options:
      guard_rails_kubeconfig:
        type: path
        # +derived: "{{ cluster_admin_kubeconfig }}"
        # +syntax: free
        description: Kubeconfig file on the controller. It can be for any cluster.
      guard_rails_state:
        type: str
        choices: [present, absent]
        default: present
        description: Whether the cluster has guard rails. V(absent) removes all guard rails.
      guard_rails_rules:
        type: list
        elements: dict
        default: []
        # +syntax: checked_elsewhere
        description: Changes to the built-in rules, and your own rules with a C(guard). Set it to C(workload_audit_rules) to use the same rules as the audit.
      guard_rails_force:
        type: bool
        default: false
        description: Take over fields of the policies that other field managers own.
