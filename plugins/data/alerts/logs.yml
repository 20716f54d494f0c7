---
groups:
  - name: logs
    rules:
      - alert: LogQueueFilling
        expr: max by (cluster, node) (plainkube_logs_queue_bytes / plainkube_logs_queue_limit_bytes) > 0.5
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The queue for the log server is more than half full on {{ $labels.node }}.
          description: Logs arrive late or not at all. When the queue is full, lines are lost.
          action: "`journalctl -u plainkube-log-shipping` on the host shows why it cannot send."

      - alert: LogsLost
        expr: sum by (cluster, node, cause) (increase(plainkube_logs_lost_total[30m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Some logs of {{ $labels.node }} will not reach the log server ({{ $labels.cause }}).
          description: The log server has a gap.
          action: docs/logs.md explains each cause. Lines of the journal are still on the host.
