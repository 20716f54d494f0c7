---
groups:
  - name: dns
    rules:
      # The Deployment knows whether pods are Ready. Without kube-state-metrics, it counts whether any pod answers a scrape.
      - alert: ClusterDnsDown
        expr: >-
          max by (cluster) (kube_deployment_status_replicas_available{namespace="kube-system", deployment="coredns"}) == 0
          or (
            group by (cluster) (up{job="apiserver"})
            unless on (cluster) kube_deployment_status_replicas_available{namespace="kube-system", deployment="coredns"}
            unless on (cluster) up{job="kube-dns"} == 1
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No CoreDNS pod of {{ $labels.cluster }} is available.
          description: Pods cannot resolve the names of Services, except those that the DNS cache of their node still has.
          action: >-
            Look at `kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide` and `kubectl -n kube-system logs deployment/coredns`.
            If somebody changed or deleted the Deployment, `ansible-playbook -i <inventory> plainkube.cluster.site` restores it.

      # The second condition keeps a few failures in an idle cluster from being a large share.
      - alert: DnsQueriesFailing
        expr: >-
          sum by (cluster, job) (rate(coredns_dns_responses_total{job=~"kube-dns|node-dns", rcode=~"SERVFAIL|REFUSED"}[2m]))
          / sum by (cluster, job) (rate(coredns_dns_responses_total{job=~"kube-dns|node-dns"}[2m])) > 0.05
          and sum by (cluster, job) (rate(coredns_dns_responses_total{job=~"kube-dns|node-dns", rcode=~"SERVFAIL|REFUSED"}[2m])) > 0.1
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: More than 5% of the queries to {{ $labels.job }} in {{ $labels.cluster }} fail.
          description: Applications report unknown hosts, or wait seconds for each connection.
          action: >-
            The log names the queries and the name server that does not answer: `journalctl -u node-dns -n 20` on a node, or
            `kubectl -n kube-system logs deployment/coredns` for kube-dns. See "Troubleshooting" in docs/dns.md.
