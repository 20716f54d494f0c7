---
title: A node is drained
hypothesis:
  statement: All its pods can be evicted in time, and users notice nothing.
  longest_outage: {api-writes: 5, dns: 5, cluster-dns: 5, urls: 5}
  failed_percent: {api-writes: 10, dns: 10, urls: 10}
  fails: [nodes]
steady_state: [urls, api-writes, dns, cluster-dns, nodes]
action:
  hosts: node
  drain: true
  seconds: 90
abort:
  outage: {api-writes: 30, dns: 30, urls: 30}
rollback:
  recovery_seconds: 180
