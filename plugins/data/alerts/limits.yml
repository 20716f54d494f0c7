---
groups:
  - name: limits
    rules:
      # Clients of the API's shared address may only use 75% of a proxy's connections.
      - alert: ProxyConnectionsHigh
        expr: max by (cluster, node, unit) (plainkube_proxy_connections_ratio) > 0.7
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.unit }} on {{ $labels.node }} has more than 70% of the connections that it allows."
          description: At the limit, new clients wait. Behind the proxy to etcd, further custom resources answer with an internal error.
          action: >-
            For the proxy to etcd, remove CRDs or versions that nobody uses. For another proxy, find the client with many connections
            with `ss -tn` on the host. To raise the limit, see "Limits" in docs/sizing.md.

      - alert: OpenFilesAlmostUsedUp
        expr: >-
          max by (cluster, node, job) (process_open_fds{job=~"apiserver|etcd|kube-controller-manager|kube-scheduler|kubelet"} / process_max_fds) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.node }} uses more than 80% of its limit of open files."
          description: At the limit, it accepts no connection, and cannot open its own files.
          action: Find the client with many connections with `ss -tn` on the host, or raise the limit. See "Limits" in docs/sizing.md.

      - alert: ConntrackTableAlmostFull
        expr: max by (cluster, node) (node_nf_conntrack_entries / node_nf_conntrack_entries_limit) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The table of tracked connections on {{ $labels.node }} is more than 80% full.
          description: When it is full, the host drops the packets of new connections.
          action: Find their source with `conntrack -L` on the host, or enlarge the table. See "Limits" in docs/sizing.md.

      # In a cluster without any pool, no Service has an address.
      - alert: ServiceWithoutAddress
        expr: >-
          max by (cluster, namespace, service) (kube_service_spec_type{type="LoadBalancer"})
          and on (cluster) kube_service_status_load_balancer_ingress
          unless on (cluster, namespace, service) kube_service_status_load_balancer_ingress
          unless on (cluster, namespace) kube_namespace_status_phase{phase="Terminating"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Service {{ $labels.namespace }}/{{ $labels.service }} gets no address, while others have one.
          description: Clients outside the cluster cannot reach it. Usually, the pool has no free address.
          action: Read its conditions with `kubectl -n {{ $labels.namespace }} get service {{ $labels.service }} -o yaml`.
