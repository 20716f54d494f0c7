---
groups:
  - name: ingress
    rules:
      - alert: IngressDown
        expr: max by (cluster, daemonset) (kube_daemonset_status_number_ready{namespace="plainkube-ingress"}) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The ingress controller {{ $labels.daemonset }} has no Ready pod.
          description: No application behind its Ingresses can be reached.
          action: Look at `kubectl -n plainkube-ingress get pods -o wide`, and see "Troubleshooting" in docs/ingress.md.

      # Only Traefik counts responses by status. The second condition ignores a few failures of an idle application.
      - alert: IngressRequestsFailing
        expr: >-
          sum by (cluster, service) (rate(traefik_service_requests_total{job="traefik", code=~"5.."}[2m]))
          / sum by (cluster, service) (rate(traefik_service_requests_total{job="traefik"}[2m])) > 0.05
          and sum by (cluster, service) (rate(traefik_service_requests_total{job="traefik", code=~"5.."}[2m])) > 0.1
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: More than 5% of the requests through the ingress to {{ $labels.service }} fail.
          description: Its users get error pages, with a status from 500 to 599. This alert needs Traefik, because NGINX has no such metric.
          action: >-
            The name consists of the namespace, the Service and its port. The ingress pods log each request with its status. For
            502, 503 and 504, see "Troubleshooting" in docs/ingress.md. Others come from the application: read its log.

      # An ACME client renews when a third is left. The host that has asked last knows the newest certificate.
      - alert: IngressCertificateExpiresSoon
        expr: >-
          max by (cluster, secret) (plainkube_ingress_certificate_not_after_timestamp_seconds) - time()
          < clamp_max(max by (cluster, secret) (plainkube_ingress_certificate_not_after_timestamp_seconds
          - plainkube_ingress_certificate_not_before_timestamp_seconds) / 6, 14 * 86400)
        labels: {severity: warning}
        annotations:
          summary: The certificate in the Secret {{ $labels.secret }} expires within two weeks, or has expired.
          description: Once it has expired, browsers refuse the site. A short-lived one only alerts in the last sixth of its lifetime.
          action: >-
            Get a new one from its issuer. If cert-manager should have done that, `kubectl describe certificate,order,challenge` in that
            namespace says why it has not. The metric follows within an hour.

      - alert: EdgeServiceDown
        expr: max by (cluster, node, proxy) (haproxy_backend_active_servers{job="edge"}) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The edge load balancer on {{ $labels.node }} has no healthy backend for {{ $labels.proxy }}.
          description: The edge tries all backends anyway. Unless they are only slow, clients get 503, or their connections are closed.
          action: >-
            Read `journalctl -u plainkube-edge -u edge-backends -n 50` on that host, and see "503 from the edge" in docs/edge.md.

      - alert: UrlDown
        expr: max by (cluster, instance) (probe_success{job="probe"}) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The probe of {{ $labels.instance }} fails.
          description: Its users probably get an error, or no answer.
          action: >-
            Request the URL from the monitoring host, to see whether the name, the connection, the certificate or the status is
            wrong. For an Ingress, see "Clients get errors from the ingress" in docs/ingress.md.
