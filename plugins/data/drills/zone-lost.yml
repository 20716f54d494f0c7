---
title: A zone is lost
hypothesis:
  statement: The other zones keep the API, DNS and replicated applications working, and take over within seconds.
  longest_outage: {api-writes: 15, dns: 10, urls: 15}
  failed_percent: {api-writes: 20, dns: 10, urls: 20}
  fails: [kubelets, etcd-members]
steady_state: [urls, api-writes, dns, cluster-dns, kubelets, nodes, api-servers, etcd-members]
action:
  hosts: zone
  drop: cluster
  seconds: 90
abort:
  outage: {api-writes: 60, dns: 30, urls: 45}
rollback:
  recovery_seconds: 180
