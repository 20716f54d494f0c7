---
title: A control-plane host stops
hypothesis:
  statement: The other control-plane hosts take over, and the API and DNS keep working.
  longest_outage: {api-writes: 15, dns: 5, urls: 15}
  failed_percent: {api-writes: 20, dns: 10, urls: 20}
  fails: [api-servers]
steady_state: [urls, api-writes, dns, cluster-dns, nodes, api-servers, etcd-members]
action:
  hosts: control-plane-host
  stop: [kubelet, containerd, kube-scheduler, kube-controller-manager, kube-apiserver, etcd]
  seconds: 75
abort:
  outage: {api-writes: 40, dns: 30, urls: 30}
rollback:
  recovery_seconds: 180
