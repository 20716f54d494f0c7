---
argument_specs:
  main:
    short_description: Collect logs, configuration and state into one archive
    description:
      - Writes one archive on the controller, with a summary that has the worst findings first. Leaves out secrets.
      - Changes nothing in the cluster. Goes on without the API and without hosts that do not answer.
    options:
      evidence_folder:
        type: str
        description: Folder on the controller for the archive. In AWX, the archive goes to a control-plane host unless this is on a volume.
      evidence_hours:
        type: int
        description: Hours of the journals to collect.
      evidence_application_logs:
        type: bool
        description: Also collect requests, and the logs of applications that have failed, have restarted or are not ready. They can have secrets.
      evidence_command_seconds:
        type: int
        description: Time limit of each command on a host.
      evidence_maximum_mib:
        type: int
        description: Size limit of the collected files before compression. Each host and the API get an equal share.
