bugfixes:
  - >-
    Playbooks - A run fails if the inventory has no hosts, for example because Ansible could not parse it, or if ``--tags`` or
    ``--skip-tags`` select no task. It used to report success, also for an audit that guards a pipeline.
  - >-
    Inventory - Durations, sizes, schedules, names, networks and extra arguments are checked before anything changes. A value that
    its program ignored or misread, such as ``kube_router_memory_limit: 512Mi`` or a timeout of HAProxy without a unit, is now an
    error that says what to write: `values <docs/inventory.md#values>`__.
  - >-
    Inventory - A name or secret that YAML changes, such as ``0123456``, is refused instead of being used as another number. Put
    it in quotes. If it is a name that a running cluster uses, write the number that YAML made of it.
  - >-
    Inventory - The advice for booleans and lists works in INI files. A group or a ``plainkube_*`` variable that is ignored because
    of capital letters gives a warning.
  - >-
    Inventory - A key that is left out of ``control_plane_pod_security``, ``control_plane_event_rate``, ``control_plane_audit_keep``
    or ``preflight_minimum_memory_mib`` keeps its default, instead of failing the run.
