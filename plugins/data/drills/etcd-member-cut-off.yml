---
title: An etcd member is cut off from its peers
hypothesis:
  statement: The API servers turn to the other members within seconds, and the member catches up afterwards.
  longest_outage: {api-writes: 10, dns: 5, urls: 5}
  failed_percent: {api-writes: 10, dns: 10, urls: 10}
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
