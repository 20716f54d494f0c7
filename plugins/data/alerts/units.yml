---
groups:
  - name: units
    rules:
      # A service that keeps crashing may happen to run at each look.
      - alert: UnitDown
        expr: max by (cluster, node, unit) (plainkube_unit_running == 0 or increase(plainkube_unit_restarts_total[2m]) >= 3)
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.unit }} is stopped or keeps crashing on {{ $labels.node }}."
          description: The host lacks this component. Without its firewall all ports are open, and without its log sender no logs leave it.
          action: >-
            `journalctl -u {{ $labels.unit }}` on the host shows why. `ansible-playbook -i <inventory> plainkube.cluster.site` starts it again.

      - alert: UnitsUnwatched
        expr: >-
          max by (cluster, node) (up{job="node-exporter", node!=""}) == 1
          unless on (cluster, node) changes(plainkube_units_checked_timestamp_seconds[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The states of the units on {{ $labels.node }} are not updated.
          description: A stopped component of this host may go unnoticed.
          action: See `systemctl status plainkube-unit-metrics` on the host.

      # A host that was down has missed a run, so only the newest note counts.
      - alert: RegularRunOverdue
        expr: >-
          max by (cluster) (plainkube_regular_run_due_timestamp_seconds
          and topk by (cluster) (1, plainkube_regular_run_began_timestamp_seconds)) < time()
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The regular run of site.yml has failed, or no longer starts.
          description: Users notice nothing yet. Certificates are not renewed, and drift is not repaired.
          action: >-
            `ansible-playbook -i <inventory> plainkube.cluster.status` says which. The output of the run is in the journal of its
            controller, or in AWX.
