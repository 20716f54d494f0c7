---
groups:
  - name: control-plane
    rules:
      - alert: ControlPlaneDown
        expr: max by (cluster, job) (up{job=~"apiserver|kube-controller-manager|kube-scheduler"}) == 0
        for: 90s
        labels: {severity: critical}
        annotations:
          summary: No {{ $labels.job }} of {{ $labels.cluster }} answers.
          description: Running pods continue, but no new pod starts, and failed ones are not replaced.
          action: >-
            `ansible-playbook -i <inventory> plainkube.cluster.verify_cluster` shows the journal of each failed component. Also see
            "kubectl does not answer" in docs/troubleshooting.md.

      # For each server, because the others would hide one that fails. 429 is a request that was shed under load.
      - alert: ApiRequestsFailing
        expr: >-
          sum by (cluster, node) (rate(apiserver_request_total{job="apiserver", code=~"5..|429"}[2m]))
          / sum by (cluster, node) (rate(apiserver_request_total{job="apiserver"}[2m])) > 0.05
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: The API server on {{ $labels.node }} fails more than 5% of its requests.
          description: Deployments and kubectl commands fail, and controllers react late.
          action: >-
            Read `journalctl -u kube-apiserver -n 50` on that host. The usual causes are etcd, an admission webhook or an
            aggregated API that does not answer (`kubectl get apiservices`), and a client that floods the API.
