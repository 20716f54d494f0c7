bugfixes:
  - >-
    Playbooks - A run fails if the inventory has no hosts, for example because Ansible could not parse it, or if ``--tags`` or
    ``--skip-tags`` select no task. It used to report success, also for an audit that guards a pipeline.
