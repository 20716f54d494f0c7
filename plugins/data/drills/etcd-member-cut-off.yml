---
title: An etcd member is cut off from its peers
hypothesis:
  statement: >-
    Applications are not affected, and the member catches up afterwards. API servers keep asking it, so many of their requests time out, but
    writes that are repeated succeed.
  longest_outage: {api-writes: 20, dns: 5, urls: 5}
  failed_percent: {api-writes: 75, dns: 10, urls: 10}
  fails: [etcd-members]
steady_state: [urls, api-writes, dns, api-servers, etcd-members]
action:
  hosts: etcd-follower
  drop: etcd-peers
  seconds: 60
abort:
  outage: {api-writes: 40, dns: 30, urls: 30}
rollback:
  recovery_seconds: 180
