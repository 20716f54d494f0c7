---
argument_specs:
  main:
    short_description: Collect logs, configuration and state into one archive
    description:
      - Writes one archive on the controller, with a summary that has the worst findings first. Leaves out secrets.
      - Changes nothing in the cluster. Goes on without the API and without hosts that do not answer.
    # +marks: [not_installed]
    options:
      evidence_folder:
        type: str
        default: ~/plainkube-evidence
        # +syntax: free
        description: Folder on the controller for the archive. In AWX, the archive goes to a control-plane host unless this is on a volume.
      evidence_hours:
        type: int
        default: 24
        # +syntax: 1..
        description: Hours of the journals to collect.
      evidence_application_logs:
        type: bool
        default: false
        description: Also collect requests, and the logs of applications that have failed, have restarted or are not ready. They can have secrets.
      evidence_command_seconds:
        type: int
        default: 20
        # +syntax: 1..
        # +marks: [per_host]
        description: Time limit of each command on a host.
      evidence_maximum_mib:
        type: int
        default: 100
        # +syntax: 1..
        description: Size limit of the collected files before compression. Each host and the API get an equal share.
