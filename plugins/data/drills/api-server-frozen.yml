---
title: An API server freezes
hypothesis:
  statement: The proxies close their connections to it within seconds, and the other API servers take over.
  longest_outage: {api-writes: 10, dns: 5, urls: 5}
  failed_percent: {api-writes: 10, dns: 10, urls: 10}
  fails: [api-servers]
steady_state: [urls, api-writes, dns, api-servers, etcd-members]
action:
  hosts: control-plane-host
  freeze: [kube-apiserver]
  seconds: 60
abort:
  outage: {api-writes: 40, dns: 30, urls: 30}
rollback:
  recovery_seconds: 180
