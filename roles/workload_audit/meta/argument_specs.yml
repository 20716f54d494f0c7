---
argument_specs:
  main:
    short_description: Audit the workloads of the cluster
    description:
      - Reads the cluster once and reports every object that breaks a rule. Changes nothing in the cluster.
      - Fails after the reports are written if a new finding is at least as severe as O(workload_audit_fail_on).
    # +syntax: checked_elsewhere
    # +marks: [not_installed]
    options:
      workload_audit_kubeconfig:
        type: path
        # +derived: "{{ cluster_admin_kubeconfig }}"
        # +syntax: free
        description: Kubeconfig file on the controller. It can be for any cluster.
      workload_audit_manifests:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": line}
        description: Files and folders on the controller with manifests to audit instead of a cluster, such as the saved output of Helm or kustomize.
      workload_audit_manifests_namespace:
        type: str
        default: default
        description: Namespace of the objects in O(workload_audit_manifests) that name none.
      workload_audit_cluster_name:
        type: str
        # +derived: "{{ 'Manifests' if workload_audit_manifests else plainkube_cluster_name }}"
        description: Name of the cluster in reports.
      workload_audit_rules:
        type: list
        elements: dict
        default: []
        description: Changes to the built-in rules, and your own rules, as for the module C(workload_audit).
      workload_audit_exemptions:
        type: list
        elements: dict
        default: []
        description: Exemptions for objects that cannot be annotated, each with C(rules), C(until) and C(reason).
      workload_audit_namespaces:
        type: list
        elements: str
        default: []
        description: Patterns for the namespaces to audit. By default, all.
      workload_audit_exclude_namespaces:
        type: list
        elements: str
        default: []
        description: Patterns for namespaces to exclude.
      workload_audit_fail_on:
        type: str
        choices: [critical, high, medium, low, never]
        default: high
        description: The lowest severity of a new finding with which the run fails.
      workload_audit_baseline:
        type: str
        default: ""
        description: File with known findings, which do not make the run fail. Empty for none.
      workload_audit_write_baseline:
        type: bool
        default: false
        description: Write the current findings to O(workload_audit_baseline).
      workload_audit_report_html:
        type: str
        default: ""
        description: File for an HTML report, one self-contained page. Empty for none.
      workload_audit_report_json:
        type: str
        default: ""
        description: File for a JSON report. Empty for none.
      workload_audit_report_junit:
        type: str
        default: ""
        description: File for a JUnit XML report, for CI. Empty for none.
      workload_audit_report_sarif:
        type: str
        default: ""
        description: File for a SARIF report, for code scanning and editors. Empty for none.
