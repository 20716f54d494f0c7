---
argument_specs:
  main:
    short_description: Quotas, limits and defaults of tenants
    description:
      - Applies quotas, LimitRanges and everything else that a tenants document defines for namespaces, from the controller, once per cluster.
      - C(site.yml) runs it before the applications, if there is a document.
      - In check mode, the API server validates every write without storing it.
    # +syntax: checked_elsewhere
    options:
      quota_document:
        type: dict
        # +derived: "{{ plainkube_tenants }}"
        # +marks: [not_installed]
        description: The tenants document. Not read when O(quota_file) is set.
      quota_file:
        type: str
        default: ""
        # +marks: [not_installed]
        description: The tenants document as a YAML or JSON file on the controller.
      quota_kubeconfig:
        type: path
        # +derived: "{{ cluster_admin_kubeconfig }}"
        # +syntax: free
        # +marks: [not_installed]
        description:
          - Kubeconfig file. It can be for any cluster.
      quota_on_shrink:
        type: str
        choices: [fail, report, force]
        default: fail
        # +marks: [not_installed]
        description:
          - What to do if a quota would allow less than is already used. V(fail) writes nothing, V(report) skips such quotas, V(force) writes them.
      quota_force:
        type: bool
        default: false
        # +marks: [not_installed]
        description:
          - Take over objects in which other field managers have set other values. Otherwise, the run reports them and writes nothing.
      quota_delete_namespaces:
        type: bool
        default: false
        # +marks: [not_installed]
        description:
          - Delete namespaces that were created for a tenant and are no longer in the document, unless they still have workloads or data.
      quota_confinement:
        type: str
        default: deny
        # +marks: [not_installed]
        description:
          - What the API does with a tenant's pod that has a system priority, or could run on a dedicated control-plane host.
        choices: [deny, warn]
      quota_deadline:
        type: int
        default: 30
        # +syntax: 0..
        # +marks: [not_installed]
        description:
          - Seconds to wait until Kubernetes has calculated the usage and enforces new quotas.
      quota_report_csv:
        type: str
        default: ""
        # +marks: [not_installed]
        description:
          - File on the controller for a CSV report with the result for each object.
      quota_report_junit:
        type: str
        default: ""
        # +marks: [not_installed]
        description:
          - File on the controller for the same report as JUnit XML.
