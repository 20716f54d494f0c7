---
title: A zone is lost
hypothesis:
  statement: The other zones keep the API and DNS working, and Services stop using the lost pods within about a minute.
  longest_outage: {api-writes: 30, dns: 10, cluster-dns: 70, urls: 70}
  failed_percent: {api-writes: 40, dns: 10, urls: 50}
  fails: [nodes]
steady_state: [urls, api-writes, dns, cluster-dns, nodes, api-servers, etcd-members]
action:
  hosts: zone
  drop: cluster
  seconds: 90
abort:
  outage: {api-writes: 60, dns: 30, urls: 80}
rollback:
  recovery_seconds: 180
