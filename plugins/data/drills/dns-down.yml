---
title: Cluster DNS is down
hypothesis:
  statement: The node-local caches keep answering for names that they know, and the API is not affected.
  longest_outage: {api-writes: 5, dns: 5, urls: 5}
  failed_percent: {api-writes: 10, dns: 10, urls: 10}
  fails: [cluster-dns]
steady_state: [urls, api-writes, dns, cluster-dns]
action:
  hosts: all-nodes
  drop: dns
  seconds: 60
abort:
  outage: {api-writes: 30, dns: 20, urls: 30}
rollback:
  recovery_seconds: 180
