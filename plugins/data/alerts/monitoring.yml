---
groups:
  - name: monitoring
    rules:
      # kube-state-metrics also answers if it cannot read the API, so it must report a node.
      - alert: MonitoringBlind
        expr: >-
          ($needed_jobs)
          unless on (cluster, job) (up{job!="kube-state-metrics"} == 1 or kube_node_info)
          or label_replace(absent(up), "job", "any job", "", "")
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: Prometheus gets no metrics from {{ $labels.job }}.
          description: The alerts that need them cannot fire, so silence does not mean that the cluster is healthy.
          action: >-
            Check the cluster with `ansible-playbook -i <inventory> plainkube.cluster.verify_cluster`. The page Targets of Prometheus
            has the error of each scrape. If the job is not listed there, run `ansible-playbook -i <inventory> plainkube.cluster.site`.

      - alert: ScrapeFailing
        expr: min by (cluster, job, instance, node) (up{job=~"$jobs"}) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape {{ $labels.job }} at {{ $labels.instance }}.
          description: Either this process is down, or it runs and its failures would go unnoticed.
          action: >-
            The page Targets of Prometheus has the error. `ansible-playbook -i <inventory> plainkube.cluster.verify_cluster` shows
            whether the process is healthy.

      - alert: AlertRulesFailing
        expr: sum by (cluster) (increase(prometheus_rule_evaluation_failures_total{job="prometheus"}[5m])) > 0
        for: 6m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot evaluate some of its rules.
          description: Their alerts cannot fire.
          action: The page Rules of Prometheus shows the error next to each such rule.

      # Alertmanager retries for minutes before a notification counts as failed, so this counts the attempts.
      - alert: NotificationsFailing
        expr: >-
          sum by (cluster, job) (increase(alertmanager_notification_requests_failed_total{job="alertmanager"}[5m])) > 0
          or sum by (cluster, job) (increase(prometheus_notifications_errors_total{job="prometheus"}[5m])) > 0
          or max by (cluster, job) (prometheus_notifications_alertmanagers_discovered{job="prometheus"}) == 0
        for: 6m
        labels: {severity: critical}
        annotations:
          summary: Alerts cannot be sent on by {{ $labels.job }}.
          description: People are not told about incidents. This alert only reaches receivers that still work.
          action: >-
            The page Alerts of Prometheus shows what you have missed. The journal of that service on the monitoring host names the
            receiver and its error. Check the receiver's address and credentials.
