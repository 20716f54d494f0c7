---
argument_specs:
  main:
    short_description: Plan an upgrade of Kubernetes
    description:
      - Names everything that stands in the way of C(plainkube_kubernetes_version), or shows the stages that are left. Changes nothing.
      - The playbook C(upgrade_cluster) runs this plan, and then its stages.
    # +marks: [not_installed]
    options:
      upgrade_stop_after:
        type: str
        default: nodes
        description:
          - Last stage of this run. The next run goes on from there.
        choices: [snapshot, control_plane, soak, finalize, canary, nodes]
      upgrade_soak_seconds:
        type: int
        # +derived: "{{ 0 if __upgrade_plan.patch | default('') else 300 }}"
        # +syntax: 0..
        description:
          - Seconds for which the new control plane must run without a fault. They count from its start, so a pause counts too.
          - By default 300, and 0 for a patch release, from which you can always go back.
      upgrade_batch_size:
        type: int
        default: 1
        # +syntax: 1..
        description:
          - Number of nodes that are drained and upgraded together, after the canary. One node always stays available for pods.
      upgrade_roll_back:
        type: bool
        default: false
        description:
          - Take the control plane back to the former minor release. This is possible until the stage C(finalize).
      upgrade_ignore_removed_apis:
        type: bool
        default: false
        description:
          - Upgrade although clients have used an API that the new release no longer serves.
