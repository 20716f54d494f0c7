---
argument_specs:
  main:
    short_description: Inject a fault, and check a hypothesis about it
    description:
      - Runs one experiment on a healthy cluster, and writes a report. Each host rolls its fault back by a timer.
      - The playbook C(run_drill) runs it after the preflight checks. C(docs/drills.md) describes the experiments.
    # +syntax: checked_elsewhere
    # +marks: [not_installed]
    options:
      drill_name:
        type: str
        default: ""
        description:
          - The name of a shipped experiment, such as V(etcd-leader-killed), or the path of your own on the controller.
      drill_confirm:
        type: str
        # +derived: "{{ confirm | default('', true) }}"
        description:
          - The name of the cluster, as confirmation. The default is the variable C(confirm).
      drill_target:
        type: str
        default: ""
        description:
          - The host or zone to hit. By default the first that the cluster can spare, and for a drain the node with the most pods.
      drill_seconds:
        type: int
        default: 0
        # +syntax: 0..
        description:
          - Seconds that the fault lasts, from 10 to 900. With V(0), the experiment decides.
      drill_urls:
        type: list
        elements: str
        default: []
        description:
          - URLs of your applications. A control-plane host requests each once a second, and expects the status 200.
      drill_registries:
        type: list
        elements: str
        default: []
        description:
          - The registries to make unreachable, as C(HOST), C(HOST:PORT) or URL. By default the mirrors and registries of the inventory.
          - If the nodes pull through an HTTP proxy, name the proxy.
      drill_report_dir:
        type: str
        # +derived: "{{ plainkube_state_dir | regex_replace('/+$', '') }}-drills"
        description:
          - The folder for the reports on the controller. The default is the path of the state directory with C(-drills) at its end.
      drill_export_dir:
        type: str
        default: ""
        description:
          - The folder to which the playbook C(export_drills) writes experiments for Chaos Toolkit.
