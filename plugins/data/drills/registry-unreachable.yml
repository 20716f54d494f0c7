---
title: The registries are unreachable
hypothesis:
  statement: Nothing that already runs depends on a registry.
  longest_outage: {api-writes: 5, dns: 5, urls: 5}
  failed_percent: {api-writes: 10, dns: 10, urls: 10}
  fails: [registries]
steady_state: [urls, api-writes, dns, registries]
action:
  hosts: all-nodes
  drop: registries
  seconds: 60
abort:
  outage: {api-writes: 30, dns: 30, urls: 30}
rollback:
  recovery_seconds: 180
