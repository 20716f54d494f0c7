---
argument_specs:
  main:
    short_description: List all certificates, soonest expiry first
    description:
      - Lists the certificates on hosts and their TLS ports, in the state directory, in the API, and of the third parties that the inventory names.
      - Changes nothing. Fails after the list is shown if a certificate expires soon, or if a place cannot be read.
    # +marks: [not_installed]
    options:
      certificate_list_minimum_days:
        type: int
        default: 14
        # +syntax: 1..
        description:
          - The days that a certificate must have left.
          - One that the cluster renews only fails if its renewal is also due. Former signers, and what servers sign for themselves, never fail.
      certificate_list_sources:
        type: list
        elements: str
        choices: [hosts, state, api, third_parties]
        default: [hosts, state, api, third_parties]
        # +marks: [per_host]
        description: Where to look.
      certificate_list_endpoints:
        type: list
        elements: str
        default: []
        # +syntax: checked_elsewhere
        # +marks: [per_host]
        description: Further TLS servers, as C(host:port) or as https URLs. Each is asked by the first host that has it in this variable.
      certificate_list_ignore:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": line}
        description: Patterns of places that are listed but do not fail the run, such as C(Secret test-*/*). A place is written without its hosts.
      certificate_list_report_json:
        type: str
        default: ""
        # +syntax: free
        description: File on the controller for a JSON report. Empty for none.
      certificate_list_report_metrics:
        type: str
        default: ""
        # +syntax: free
        description: File on the controller for metrics in the text format of Prometheus. Empty for none.
