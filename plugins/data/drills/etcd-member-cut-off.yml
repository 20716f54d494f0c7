---
title: An etcd member is cut off from its peers
hypothesis:
  statement: The majority goes on, the API keeps taking writes, and the member catches up afterwards.
  longest_outage: {api-writes: 20, dns: 5, urls: 5}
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
