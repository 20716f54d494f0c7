---
title: A zone is lost
hypothesis:
  statement: >-
    The other zones keep the API, DNS and replicated applications working. Until the lost nodes are NotReady, Services still send some
    requests to their pods.
  longest_outage: {api-writes: 30, dns: 10, urls: 30}
  failed_percent: {api-writes: 40, dns: 10, urls: 70}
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
