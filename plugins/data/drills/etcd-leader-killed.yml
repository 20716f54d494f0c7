---
title: The leader of etcd is killed
hypothesis:
  statement: The other members elect a leader, and the API takes writes again within seconds.
  longest_outage: {api-writes: 15, dns: 5, urls: 5}
  failed_percent: {api-writes: 20, dns: 10, urls: 10}
  fails: [etcd-members]
steady_state: [urls, api-writes, dns, api-servers, etcd-members]
action:
  hosts: etcd-leader
  kill: [etcd]
  seconds: 60
abort:
  outage: {api-writes: 40, dns: 30, urls: 30}
rollback:
  recovery_seconds: 180
