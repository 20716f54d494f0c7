---
# Each case changes the cluster of healthy.yml at minute 0.
#   end     its last minute, by default 12.
#   series  selector -> its new value, or values by minute. `gone` ends a series. If the selector matches none, it is a new one.
#   fires   all alerts that fire -> the minute by which they do, and not two minutes earlier. They continue to the end,
#           or, with two numbers, to the second, and are over two minutes later.
#   pages   the alerts that Alertmanager lets through, if it holds back any.

a healthy cluster:
  end: 22

a new cluster without backups, probes or optional jobs:
  series: {plainkube_etcd_.*: {-2: gone}, (probe|traefik|haproxy|prometheus|alertmanager)_.*: {-2: gone}}

a reboot, after which a container crashes until its database is back:
  series:
    etcd_.*{node="b"}: {0: gone, 1: healthy}
    up{node="b"}: {0: 0, 1: 1}
    kube_node_status_condition{node="b", condition="Ready", status="true"}: {0.5: 0, 1.5: 1}
    kube_pod_container_status_restarts_total: {1.5: 10, 2: 11, 2.5: 12, 4: 13}
    kube_pod_status_ready{pod="web", condition="true"}: {0.5: 0, 4.5: 1}

two reboots:
  end: 14
  series:
    kube_node_status_condition{node="b", condition="Ready", status="true"}: {0: 0, 1: 1, 10: 0, 11: 1}
    kube_pod_container_status_restarts_total: {1: 10, 11: 11}
    kube_pod_container_status_last_terminated_reason{reason="Error"}: {1: gone}
    kube_pod_container_status_last_terminated_reason{uid="1", container="app", reason="Unknown"}: {1: 1}

a pod is replaced under its name, and each crashes once:
  series:
    kube_pod_container_status_restarts_total{uid="1"}: {0: 10, 5: gone}
    kube_pod_.*{uid="1", phase=".+"}: {5: gone}
    kube_pod_container_status_restarts_total{namespace="shop", pod="web", uid="4", container="app"}: {5: 0, 8: 1}
    kube_pod_status_phase{namespace="shop", pod="web", uid="4", phase="Pending"}: {5: 1, 7: 0}
    kube_pod_status_phase{namespace="shop", pod="web", uid="4", phase="Running"}: {5: 0, 7: 1}
    kube_endpointslice_endpoints{ready="true"}: {5: gone, 7: 1}

a rolling restart of etcd:
  series:
    up{job="etcd", node="a"}: {0: 0, 0.5: 1}
    up{job="etcd", node="b"}: {1: 0, 1.5: 1}
    up{job="etcd", node="c"}: {2: 0, 2.5: 1}
    etcd_server_leader_changes_seen_total{node="a"}: {0.5: 1, 2: 2}
    etcd_server_leader_changes_seen_total{node="b"}: {1.5: 1, 2: 2}
    etcd_server_leader_changes_seen_total{node="c"}: {2: 8, 2.5: 1}

# Workloads
a container crashes every five minutes:
  end: 22
  series:
    kube_pod_container_status_restarts_total: {5: 10, 10: 11, 15: 12, 20: 13}
  fires:
    ContainerKeepsCrashing{namespace="shop", pod="web", container="app"}: 10

a sidecar crashes three times an hour:
  end: 22
  series:
    kube_pod_init_container_status_restarts_total: {0: 1, 20: 2}
  fires:
    ContainerKeepsCrashing{namespace="shop", pod="web", container="sidecar"}: 20

a container crashes at once, until its pod is deleted:
  end: 22
  series:
    kube_pod_status_ready{pod="web", condition="true"}: {0: 0, 20: gone}
    kube_pod_container_status_restarts_total: {0: 10, 0.5: 11, 1: 12, 2.5: 13, 5: 14, 10: 15, 15: 16, 20: gone}
    kube_pod_status_phase{pod="web"}: {20: gone}
  fires:
    ContainerKeepsCrashing{namespace="shop", pod="web", container="app"}: [5, 19]
    PodNotReady{namespace="shop", pod="web"}: [10, 19]
  pages: [ContainerKeepsCrashing]

no node has room for a pod:
  series:
    kube_pod_status_phase{namespace="shop", pod="big", uid="4", phase="Pending"}: 1
    kube_pod_info{namespace="shop", pod="big", uid="4"}: 1
  fires:
    PodDoesNotStart{namespace="shop", pod="big"}: 10

a readiness probe fails in all pods:
  series:
    kube_pod_status_ready{pod="web", condition="true"}: 0
    kube_endpointslice_endpoints{ready="true"}: gone
    kube_deployment_spec_replicas{namespace="shop", deployment="parked"}: 0
  fires:
    ServiceWithoutEndpoints{namespace="shop", service="web-front"}: 3
    PodNotReady{namespace="shop", pod="web"}: 10

a selector matches no pod:
  series:
    kube_endpointslice_endpoints{endpointslice="web-front-.*"}: gone
  fires:
    ServiceWithoutEndpoints{namespace="shop", service="web-front"}: 3

no pod of a headless Service is ready:
  series:
    kube_endpointslice_endpoints{namespace="shop", endpointslice="workers-m5t8z", ready="false"}: 1
  fires:
    ServiceWithoutEndpoints{namespace="shop", service="workers"}: 3

a quota fills up and refuses pods:
  end: 22
  series:
    kube_resourcequota{resource="pods", type="used"}: {0: 18, 15: 20}
    kube_deployment_status_condition{namespace="shop", deployment="web", condition="ReplicaFailure", status="true"}: {15: 1}
  fires:
    QuotaAlmostUsedUp{namespace="shop", resourcequota="compute", resource="pods"}: 10
    PodsNotCreated{namespace="shop", deployment="web"}: 20

a namespace is being deleted, and its finalizers take long:
  end: 22
  series:
    kube_namespace_status_phase{namespace="shop", phase="Terminating"}: 1
    kube_endpointslice_endpoints{endpointslice="web-front-.*"}: gone
    kube_resourcequota{resource="pods", type="used"}: 20
    kube_deployment_status_condition{namespace="shop", deployment="web", condition="ReplicaFailure", status="true"}: 1
    kube_pod_container_status_restarts_total: {5: 10, 10: 11, 15: 12, 20: 13}
    kube_pod_deletion_timestamp{namespace="shop", pod="web", uid="1"}: 1
    kube_pod_status_phase{namespace="shop", pod="big", uid="4", phase="Pending"}: 1
    kube_pod_deletion_timestamp{namespace="shop", pod="big", uid="4"}: 1

# Hosts
a host is off for a quarter of an hour:
  end: 22
  series:
    etcd_.*{node="b"}: {0: gone, 15: healthy}
    up{node="b"}: {0: 0, 15: 1}
    kube_node_status_condition{node="b", condition="Ready", status="true"}: {1: 0, 16: 1}
    kube_pod_status_ready{pod="web", condition="true"}: {1: 0, 18: 1}
    kube_pod_status_phase{namespace="shop", pod="agent", uid="4", phase="Pending"}: {1: 1, 18: 0}
    kube_pod_info{namespace="shop", pod="agent", uid="4", node="b"}: 1
  fires:
    HostDown{node="b"}: [1, 16]
    EtcdMemberDown{node="b"}: [2, 14]
    NodeNotReady{node="b"}: [2, 15]
    ScrapeFailing{job="apiserver", instance="b", node="b"}: [5, 14]
    ScrapeFailing{job="etcd", instance="b", node="b"}: [5, 14]
    ScrapeFailing{job="kube-controller-manager", instance="b", node="b"}: [5, 14]
    ScrapeFailing{job="kube-dns", instance="coredns-b", node="b"}: [5, 14]
    ScrapeFailing{job="kube-proxy", instance="b", node="b"}: [5, 14]
    ScrapeFailing{job="kube-scheduler", instance="b", node="b"}: [5, 14]
    ScrapeFailing{job="kubelet", instance="b", node="b"}: [5, 14]
    ScrapeFailing{job="node-exporter", instance="b", node="b"}: [5, 14]
  pages: [HostDown]

a kubelet stops:
  series:
    up{job="kubelet", node="b"}: 0
    kube_node_status_condition{node="b", condition="Ready", status="true"}: {1: 0}
    kube_node_status_condition{node="b", condition="Ready", status="unknown"}: {1: 1}
  fires:
    NodeNotReady{node="b"}: 2
    ScrapeFailing{job="kubelet", instance="b", node="b"}: 5
  pages: [NodeNotReady]

a node is not Ready for moments:
  end: 18
  series:
    kube_node_status_condition{node="b", condition="Ready", status="true"}: {0: 0, 0.5: 1, 8: 0, 8.5: 1, 16: 0, 16.5: 1}
  fires:
    NodeFlapping{node="b"}: 16

a node runs out of disk space and memory:
  series:
    node_filesystem_free_bytes{fstype="ext4"}: 13
    node_filesystem_avail_bytes{fstype="ext4"}: 8
    kube_node_status_condition{condition="(Disk|Memory)Pressure", status="true"}: 1
  fires:
    NodeUnderPressure{node="b", condition="DiskPressure"}: 1
    NodeUnderPressure{node="b", condition="MemoryPressure"}: 1
    HostDiskAlmostFull{node="b", device="/dev/vda"}: 5

volumes grow:
  series:
    plainkube_volume_used_bytes{node="a"}: 95
    plainkube_volume_used_bytes{node="b"}: 101
  fires:
    VolumeAlmostFull{node="a", namespace="shop", persistentvolumeclaim="limited"}: 5
    VolumeOverItsSize{node="b", namespace="shop", persistentvolumeclaim="measured"}: 5

# etcd and the control plane
an etcd member stops:
  series:
    etcd_.*{node="b"}: gone
    up{job="etcd", node="b"}: 0
  fires:
    EtcdMemberDown{node="b"}: 2
    ScrapeFailing{job="etcd", instance="b", node="b"}: 5
  pages: [EtcdMemberDown]

an etcd member is cut off:
  series:
    etcd_server_has_leader{node="b"}: 0
    apiserver_request_total{job="apiserver", node="b", code="504"}: "+100"
  fires:
    EtcdMemberWithoutLeader{node="b"}: 2
    ApiRequestsFailing{node="b"}: 4
  pages: [EtcdMemberWithoutLeader]

etcd loses its quorum:
  series:
    etcd_server_has_leader: 0
    apiserver_request_total{code="500"}: "+100"
    up{job="kube-scheduler", node="a"}: 0
  fires:
    EtcdQuorumLost{}: 1
    EtcdMemberWithoutLeader{node="a"}: 2
    EtcdMemberWithoutLeader{node="b"}: 2
    EtcdMemberWithoutLeader{node="c"}: 2
    ApiRequestsFailing{node="b"}: 4
    ScrapeFailing{job="kube-scheduler", instance="a", node="a"}: 5
  pages: [EtcdQuorumLost]

the log of etcd is slow, and leaders change:
  end: 15
  series:
    etcd_disk_wal_fsync_duration_seconds_bucket{le="0.064"}: "+80"
    etcd_server_leader_changes_seen_total: {1: 8, 3: 9, 5: 10, 12: 11, 13: 12, 14: 13}
  fires:
    EtcdDiskSlow{node="b"}: 11
    EtcdLeaderUnstable{}: 14

the database of etcd is slow:
  series:
    etcd_disk_backend_commit_duration_seconds_bucket{le="0.128"}: "+80"
  fires:
    EtcdDiskSlow{node="b"}: 11

the database of etcd grows to its quota:
  end: 22
  series:
    etcd_mvcc_db_total_size_in_bytes{node="a"}: {0: 81, 20: 96}
  fires:
    EtcdDatabaseAlmostFull{}: 5
    EtcdDatabaseFull{}: 21

an API server sheds load:
  series:
    apiserver_request_total{job="apiserver", node="a", code="429"}: "+20"
  fires:
    ApiRequestsFailing{node="a"}: 5

all schedulers stop:
  series:
    up{job="kube-scheduler"}: {0: 0, 5: 1}
  fires:
    ControlPlaneDown{job="kube-scheduler"}: [2, 4]
    MonitoringBlind{job="kube-scheduler"}: [3, 4]
  pages: [ControlPlaneDown]

all API servers stop:
  series:
    up{job="apiserver|kubelet"}: {0: 0, 5: 1}
    kube_service_info{namespace="default", service="kubernetes", cluster_ip="10.96.0.1"}: 1
    kube_endpointslice_info{namespace="default", endpointslice="kubernetes"}: 1
    kube_endpointslice_endpoints{namespace="default", endpointslice="kubernetes", ready="true"}: {5: 1}
  fires:
    ServiceWithoutEndpoints{namespace="default", service="kubernetes"}: [3, 4]
    ControlPlaneDown{job="apiserver"}: [2, 4]
    MonitoringBlind{job="apiserver"}: [3, 4]
    MonitoringBlind{job="kubelet"}: [3, 4]
  pages: [ControlPlaneDown]

# DNS, ingress and registries
CoreDNS is scaled to zero:
  series:
    up{job="kube-dns"}: gone
    kube_deployment_status_replicas_available: 0
    coredns_dns_responses_total{job="kube-dns"}: gone
    coredns_dns_responses_total{job="node-dns", rcode="SERVFAIL"}: "+300"
  fires:
    ClusterDnsDown{}: 1
    MonitoringBlind{job="kube-dns"}: 3
    DnsQueriesFailing{job="node-dns"}: 4
  pages: [ClusterDnsDown]

no pod of CoreDNS is Ready:
  series:
    kube_deployment_status_replicas_available: 0
    kube_endpointslice_endpoints{namespace="kube-system", endpointslice="kube-dns-r8s5v", ready="false"}: 1
  fires:
    ClusterDnsDown{}: 1
    ServiceWithoutEndpoints{namespace="kube-system", service="kube-dns"}: 3
  pages: [ClusterDnsDown]

CoreDNS is deleted:
  series:
    up{job="kube-dns"}: gone
    kube_deployment_status_replicas_available: gone
  fires:
    ClusterDnsDown{}: 1
    MonitoringBlind{job="kube-dns"}: 3
  pages: [ClusterDnsDown]

the name servers of the site do not answer:
  series:
    coredns_dns_responses_total{job="node-dns", rcode="SERVFAIL"}: "+50"
  fires:
    DnsQueriesFailing{job="node-dns"}: 5

an application fails its requests:
  series:
    traefik_service_requests_total{code="502"}: "+50"
  fires:
    IngressRequestsFailing{service="shop-web-80@kubernetes"}: 4

connections come close to their limits:
  series:
    process_open_fds{job="apiserver"}: 90
    process_open_fds{job="etcd"}: 90
    plainkube_proxy_connections_ratio: 0.75
    node_nf_conntrack_entries: 90
  fires:
    OpenFilesAlmostUsedUp{node="b", job="apiserver"}: 5
    OpenFilesAlmostUsedUp{node="b", job="etcd"}: 5
    ProxyConnectionsHigh{node="b", unit="plainkube-api-proxy.service"}: 5
    ConntrackTableAlmostFull{node="b"}: 5

the pool has no free address:
  series:
    kube_service_status_load_balancer_ingress{service="imap"}: gone
  fires:
    ServiceWithoutAddress{namespace="mail", service="imap"}: 10

a chart asks for an address in a cluster without a pool:
  series:
    kube_service_status_load_balancer_ingress: {-2: gone}

no ingress pod is Ready:
  series:
    kube_daemonset_status_number_ready{daemonset="public"}: 0
    kube_endpointslice_endpoints{namespace="plainkube-ingress", endpointslice="public-f9g3c", ready="false"}: 1
    haproxy_backend_active_servers: 0
    probe_success{job="probe"}: 0
  fires:
    IngressDown{daemonset="public"}: 2
    EdgeServiceDown{node="front", proxy="https"}: 2
    UrlDown{instance="https://shop.example.org/"}: 2
    ServiceWithoutEndpoints{namespace="plainkube-ingress", service="public"}: 3
  pages: [IngressDown, EdgeServiceDown, UrlDown]

nobody renews the certificate of a shop:
  series:
    plainkube_ingress_certificate_not_before_timestamp_seconds{node="a", secret="shop/old"}: -7000000
    plainkube_ingress_certificate_not_after_timestamp_seconds{node="a", secret="shop/old"}: 700000
    # One host has not seen the renewal yet.
    plainkube_ingress_certificate_not_before_timestamp_seconds{node="a", secret="shop/renewed"}: -7000000
    plainkube_ingress_certificate_not_after_timestamp_seconds{node="a", secret="shop/renewed"}: 700000
    plainkube_ingress_certificate_not_before_timestamp_seconds{node="b", secret="shop/renewed"}: 0
    plainkube_ingress_certificate_not_after_timestamp_seconds{node="b", secret="shop/renewed"}: 7700000
    plainkube_ingress_certificate_not_before_timestamp_seconds{node="a", secret="shop/of-six-days"}: -300000
    plainkube_ingress_certificate_not_after_timestamp_seconds{node="a", secret="shop/of-six-days"}: 200000
  fires:
    IngressCertificateExpiresSoon{secret="shop/old"}: 0

a registry does not answer:
  series:
    probe_success{job="registry"}: 0
    kube_pod_init_container_status_waiting_reason{namespace="shop", pod="new", reason="ImagePullBackOff"}: 1
  fires:
    RegistryDown{instance="https://registry.example.org/v2/"}: 1
    ImagePullFailing{namespace="shop", pod="new"}: 2
  pages: [RegistryDown]

an image does not exist:
  series:
    kube_pod_status_phase{namespace="shop", pod="new", uid="4", phase="Pending"}: 1
    kube_pod_container_status_waiting_reason{namespace="shop", pod="new", reason="ErrImagePull"}: {0: 1, 1: gone, 5: 1, 6: gone}
    kube_pod_container_status_waiting_reason{namespace="shop", pod="new", reason="ImagePullBackOff"}: {1: 1, 5: gone, 6: 1}
  fires:
    ImagePullFailing{namespace="shop", pod="new"}: 2
    PodDoesNotStart{namespace="shop", pod="new"}: 10
  pages: [ImagePullFailing]

# Monitoring
kube-state-metrics stops:
  series:
    kube_.*: gone
    up{job="kube-state-metrics"}: 0
  fires:
    MonitoringBlind{job="kube-state-metrics"}: 3
    ScrapeFailing{job="kube-state-metrics", instance="state"}: 5
  pages: [MonitoringBlind]

kube-state-metrics cannot read the API:
  series:
    kube_.*: gone
  fires:
    MonitoringBlind{job="kube-state-metrics"}: 3

jobs are missing from the configuration:
  series:
    up{job="etcd|kube-proxy|kube-controller-manager|node-exporter"}: gone
  fires:
    MonitoringBlind{job="etcd"}: 3
    MonitoringBlind{job="kube-controller-manager"}: 3
    MonitoringBlind{job="kube-proxy"}: 3
    MonitoringBlind{job="node-exporter"}: 3

a rule cannot be evaluated:
  series:
    prometheus_rule_evaluation_failures_total: "+1"
  fires:
    AlertRulesFailing{}: 6

a receiver and Alertmanager refuse once:
  series:
    alertmanager_notification_requests_failed_total: 3
    prometheus_notifications_errors_total: 1

a receiver refuses:
  series:
    alertmanager_notification_requests_failed_total: "+1"
  fires:
    NotificationsFailing{job="alertmanager"}: 6

Alertmanager does not answer:
  series:
    prometheus_notifications_errors_total: "+1"
  fires:
    NotificationsFailing{job="prometheus"}: 6

Prometheus knows no Alertmanager:
  series:
    prometheus_notifications_alertmanagers_discovered: 0
  fires:
    NotificationsFailing{job="prometheus"}: 6

# Backups. test_backup_units.py has the cases that take hours and months.
the disk of the repository is not mounted:
  series:
    plainkube_etcd_backup_(last_run|repository)_ok: 0
  fires:
    EtcdBackupRepositoryMissing{instance="a"}: 0
    EtcdBackupFailed{instance="a"}: 10
  pages: [EtcdBackupRepositoryMissing]

the first rehearsal fails:
  series:
    plainkube_etcd_rehearsal_.*: 0
    plainkube_etcd_rehearsal_last_success_timestamp_seconds: -2000000
  fires:
    EtcdRehearsalFailed{instance="a"}: 0
    EtcdRehearsalTooOld{}: 0
  pages: [EtcdRehearsalFailed]

a unit stops, one keeps crashing, and another host no longer reports its units:
  series:
    plainkube_unit_running: 0
    plainkube_unit_restarts_total: "+6"
    plainkube_units_checked_timestamp_seconds{node="c"}: "+0"
  fires:
    UnitDown{node="b", unit="plainkube-firewall.service"}: 3
    UnitDown{node="b", unit="plainkube-load-balancer.service"}: 3
    UnitsUnwatched{node="c"}: 7

nobody has set up the regular run:
  series:
    plainkube_regular_run_.*: {0: gone}
    plainkube_certificate_not_before_timestamp_seconds: -3000000
  fires:
    RegularRunMissing: 5

the regular run has failed, while a host that missed it still expects the next one:
  series:
    plainkube_regular_run_due_timestamp_seconds{node="b"}: 90
    plainkube_regular_run_due_timestamp_seconds{node="c"}: 2000000
  fires:
    RegularRunOverdue: 5

the log server stays down:
  series:
    plainkube_logs_queue_bytes: 90
    plainkube_logs_lost_total: {5: 3}
  fires:
    LogQueueFilling{node="b"}: 2
    LogsLost{node="b", cause="deleted"}: 5
