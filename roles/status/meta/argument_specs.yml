---
argument_specs:
  main:
    short_description: Show the state of the cluster on one screen
    description:
      - Shows the quorum, nodes, versions, shared addresses, backups, the next expiry, unfinished work, and what production lacks.
      - Changes nothing, and also works with hosts or the API down. Fails unless the cluster is well.
    # +marks: [not_installed]
    options:
      status_report_json:
        type: str
        default: ""
        # +syntax: free
        description: File on the controller for a JSON report. Empty for none.
