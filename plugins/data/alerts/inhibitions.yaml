---
# For Alertmanager: a cause holds back its consequences. A cause must fire first, so its `for` is the shorter one.
inhibit_rules:
  - source_matchers: ['alertname="HostDown"']
    target_matchers: ['alertname!="HostDown"']
    equal: [cluster, node]

  - source_matchers: ['alertname="NodeNotReady"']
    target_matchers: ['alertname="ScrapeFailing"', 'job!~"apiserver|kube-controller-manager|kube-scheduler"']
    equal: [cluster, node]

  - source_matchers: ['alertname="EtcdMemberDown"']
    target_matchers: ['alertname="ScrapeFailing"', 'job="etcd"']
    equal: [cluster, node]

  - source_matchers: ['alertname="EtcdQuorumLost"']
    target_matchers: ['alertname=~"EtcdMemberWithoutLeader|EtcdLeaderUnstable|EtcdBackupFailed|ControlPlaneDown|ApiRequestsFailing|ClusterDnsDown"']
    equal: [cluster]

  - source_matchers: ['alertname="EtcdQuorumLost"']
    target_matchers: ['alertname=~"MonitoringBlind|ScrapeFailing"']
    equal: [cluster]

  - source_matchers: ['alertname="EtcdMemberWithoutLeader"']
    target_matchers: ['alertname="ApiRequestsFailing"']
    equal: [cluster, node]

  - source_matchers: ['alertname="UnitDown"', 'unit="plainkube-etcd-proxy.service"']
    target_matchers: ['alertname="ApiRequestsFailing"']
    equal: [cluster, node]

  - source_matchers: ['alertname="EtcdDatabaseFull"']
    target_matchers: ['alertname=~"EtcdDatabaseAlmostFull|ApiRequestsFailing"']
    equal: [cluster]

  # Other components ask the API whether Prometheus may scrape them.
  - source_matchers: ['alertname="ControlPlaneDown"', 'job="apiserver"']
    target_matchers: ['alertname=~"MonitoringBlind|ScrapeFailing"']
    equal: [cluster]

  - source_matchers: ['alertname="ControlPlaneDown"', 'job="apiserver"']
    target_matchers: ['alertname="ServiceWithoutEndpoints"', 'namespace="default"', 'service="kubernetes"']
    equal: [cluster]

  - source_matchers: ['alertname="ControlPlaneDown"']
    target_matchers: ['alertname="MonitoringBlind"']
    equal: [cluster, job]

  - source_matchers: ['alertname="MonitoringBlind"']
    target_matchers: ['alertname="ScrapeFailing"']
    equal: [cluster, job]

  - source_matchers: ['alertname="ClusterDnsDown"']
    target_matchers: ['alertname=~"DnsQueriesFailing|MonitoringBlind"', 'job=~"kube-dns|node-dns"']
    equal: [cluster]

  - source_matchers: ['alertname="ClusterDnsDown"']
    target_matchers: ['alertname="ServiceWithoutEndpoints"', 'namespace="kube-system"', 'service="kube-dns"']
    equal: [cluster]

  - source_matchers: ['alertname="IngressDown"']
    target_matchers: ['alertname="ServiceWithoutEndpoints"', 'namespace="plainkube-ingress"']
    equal: [cluster]

  - source_matchers: ['alertname="RegistryDown"']
    target_matchers: ['alertname="ImagePullFailing"']
    equal: [cluster]

  - source_matchers: ['alertname=~"ContainerKeepsCrashing|ImagePullFailing"']
    target_matchers: ['alertname=~"PodDoesNotStart|PodNotReady"']
    equal: [cluster, namespace, pod]

  - source_matchers: ['alertname=~"EtcdBackupRepositoryMissing|EtcdBackupUnproven"']
    target_matchers: ['alertname="EtcdBackupFailed"']
    equal: [cluster, instance]

  - source_matchers: ['alertname="EtcdRehearsalFailed"']
    target_matchers: ['alertname="EtcdRehearsalTooOld"']
    equal: [cluster]

  - source_matchers: ['alertname="EtcdMemberDown"']
    target_matchers: ['alertname="UnitDown"', 'unit="etcd.service"']
    equal: [cluster, node]

  - source_matchers: ['alertname="NodeNotReady"']
    target_matchers: ['alertname="UnitDown"', 'unit=~"(containerd|kubelet).service"']
    equal: [cluster, node]

  # They end when they cannot renew their leases.
  - source_matchers: ['alertname=~"ControlPlaneDown|EtcdQuorumLost"']
    target_matchers: ['alertname="UnitDown"', 'unit=~"kube-(apiserver|controller-manager|scheduler).service"']
    equal: [cluster]
