---
title: The leader of etcd freezes
hypothesis:
  statement: The other members elect a leader, and the API servers turn to them within seconds.
  longest_outage: {api-writes: 10, dns: 5, urls: 5}
  failed_percent: {api-writes: 10, dns: 10, urls: 10}
  fails: [etcd-members]
steady_state: [urls, api-writes, dns, api-servers, etcd-members]
action:
  hosts: etcd-leader
  freeze: [etcd]
  seconds: 60
abort:
  outage: {api-writes: 40, dns: 30, urls: 30}
rollback:
  recovery_seconds: 180
