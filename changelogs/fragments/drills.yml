major_changes:
  - >-
    Drills - ``playbooks/run_drill.yml`` injects a fault into a healthy cluster, checks a hypothesis about it, and writes a report with a
    timeline. Hosts roll the fault back by a timer. ``playbooks/export_drills.yml`` writes the experiments for Chaos Toolkit:
    `drills <docs/drills.md>`__.
