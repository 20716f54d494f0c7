---
# A healthy cluster: each series with its value, or with +N for a counter that grows by N in each scrape.
# A series with HOST exists for the hosts a, b and c.

# Targets
up{job="apiserver", instance="HOST", node="HOST"}: 1
up{job="etcd", instance="HOST", node="HOST"}: 1
up{job="kube-controller-manager", instance="HOST", node="HOST"}: 1
up{job="kube-scheduler", instance="HOST", node="HOST"}: 1
up{job="kubelet", instance="HOST", node="HOST"}: 1
up{job="kube-proxy", instance="HOST", node="HOST"}: 1
up{job="node-exporter", instance="HOST", node="HOST"}: 1
up{job="kube-dns", instance="coredns-a", node="a"}: 1
up{job="kube-dns", instance="coredns-b", node="b"}: 1
up{job="kube-state-metrics", instance="state"}: 1
probe_success{job="registry", instance="https://registry.example.org/v2/"}: 1
probe_success{job="probe", instance="https://shop.example.org/"}: 1
prometheus_rule_evaluation_failures_total{job="prometheus"}: 0
prometheus_notifications_errors_total{job="prometheus"}: 0
prometheus_notifications_alertmanagers_discovered{job="prometheus"}: 1
alertmanager_notification_requests_failed_total{job="alertmanager", integration="webhook"}: 2

# Hosts
kube_node_info{job="kube-state-metrics", node="HOST"}: 1
kube_node_status_condition{node="HOST", condition="Ready", status="true"}: 1
kube_node_status_condition{node="b", condition="Ready", status="unknown"}: 0
kube_node_status_condition{node="b", condition="DiskPressure", status="true"}: 0
kube_node_status_condition{node="b", condition="DiskPressure", status="false"}: 1
kube_node_status_condition{node="b", condition="MemoryPressure", status="true"}: 0
node_filesystem_size_bytes{node="b", device="/dev/vda", fstype="ext4"}: 100
node_filesystem_free_bytes{node="b", device="/dev/vda", fstype="ext4"}: 20
node_filesystem_avail_bytes{node="b", device="/dev/vda", fstype="ext4"}: 15
node_filesystem_size_bytes{node="b", device="/dev/loop0", fstype="squashfs"}: 1
node_filesystem_free_bytes{node="b", device="/dev/loop0", fstype="squashfs"}: 0
node_filesystem_avail_bytes{node="b", device="/dev/loop0", fstype="squashfs"}: 0

# etcd and the API. Prometheus 3 writes the bound 1 as 1.0.
etcd_server_has_leader{job="etcd", node="HOST"}: 1
etcd_server_leader_changes_seen_total{job="etcd", node="HOST"}: 7
etcd_mvcc_db_total_size_in_bytes{job="etcd", node="HOST"}: 70
etcd_server_quota_backend_bytes{job="etcd", node="HOST"}: 100
etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", node="b", le="0.064"}: "+100"
etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", node="b", le="1"}: "+100"
etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", node="b", le="+Inf"}: "+100"
etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", node="b", le="0.128"}: "+100"
etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", node="b", le="1.0"}: "+100"
etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", node="b", le="+Inf"}: "+100"
apiserver_request_total{job="apiserver", node="HOST", code="200"}: "+200"
apiserver_request_total{job="apiserver", node="b", code="404"}: "+30"
apiserver_request_total{job="apiserver", node="b", code="500"}: "+1"

# DNS and ingress. The idle application fails its only request.
kube_deployment_status_replicas_available{job="kube-state-metrics", namespace="kube-system", deployment="coredns"}: 2
coredns_dns_responses_total{job="kube-dns", rcode="NOERROR"}: "+2"
coredns_dns_responses_total{job="kube-dns", rcode="SERVFAIL"}: "+1"
coredns_dns_responses_total{job="node-dns", rcode="NOERROR"}: "+100"
coredns_dns_responses_total{job="node-dns", rcode="NXDOMAIN"}: "+400"
coredns_dns_responses_total{job="node-dns", rcode="SERVFAIL"}: "+5"
kube_daemonset_status_number_ready{namespace="plainkube-ingress", daemonset="public"}: 2
kube_daemonset_status_number_ready{namespace="shop", daemonset="for-gpus"}: 0
traefik_service_requests_total{job="traefik", service="shop-web-80@kubernetes", code="200"}: "+300"
traefik_service_requests_total{job="traefik", service="shop-web-80@kubernetes", code="404"}: "+50"
traefik_service_requests_total{job="traefik", service="shop-web-80@kubernetes", code="502"}: "+5"
traefik_service_requests_total{job="traefik", service="shop-idle-80@kubernetes", code="500"}: "+1"
haproxy_backend_active_servers{job="edge", node="front", proxy="https"}: 2

# A pod that crashed long ago, a finished job, and a pod that takes its time to stop
kube_pod_info{namespace="shop", pod="web", uid="1", node="b"}: 1
kube_pod_status_phase{namespace="shop", pod="web", uid="1", phase="Running"}: 1
kube_pod_status_phase{namespace="shop", pod="web", uid="1", phase="Pending"}: 0
kube_pod_status_ready{namespace="shop", pod="web", uid="1", condition="true"}: 1
kube_pod_status_ready{namespace="shop", pod="web", uid="1", condition="false"}: 0
kube_pod_container_status_restarts_total{namespace="shop", pod="web", uid="1", container="app"}: 9
kube_pod_container_status_last_terminated_reason{namespace="shop", pod="web", uid="1", container="app", reason="Error"}: 1
kube_pod_init_container_status_restarts_total{namespace="shop", pod="web", uid="1", container="sidecar"}: 0
kube_pod_status_phase{namespace="shop", pod="job", uid="2", phase="Succeeded"}: 1
kube_pod_status_phase{namespace="shop", pod="job", uid="2", phase="Running"}: 0
kube_pod_status_ready{namespace="shop", pod="job", uid="2", condition="true"}: 0
kube_pod_status_phase{namespace="shop", pod="old", uid="3", phase="Running"}: 1
kube_pod_status_ready{namespace="shop", pod="old", uid="3", condition="true"}: 0
kube_pod_deletion_timestamp{namespace="shop", pod="old", uid="3"}: 3600
kube_namespace_status_phase{namespace="shop", phase="Terminating"}: 0
kube_deployment_spec_replicas{namespace="shop", deployment="web"}: 2
kube_deployment_status_condition{namespace="shop", deployment="web", condition="Available", status="true"}: 1
kube_resourcequota{namespace="shop", resourcequota="compute", resource="pods", type="hard"}: 20
kube_resourcequota{namespace="shop", resourcequota="compute", resource="pods", type="used"}: 17
kube_resourcequota{namespace="shop", resourcequota="compute", resource="services.nodeports", type="hard"}: 0
kube_resourcequota{namespace="shop", resourcequota="compute", resource="services.nodeports", type="used"}: 1

# Services: one with two slices, headless, ExternalName, with a slice of the user's, and two that are scaled to zero
kube_service_info{namespace="shop", service="web-front", cluster_ip="10.96.0.20"}: 1
kube_endpointslice_info{namespace="shop", endpointslice="web-front-x7k2p"}: 1
kube_endpointslice_info{namespace="shop", endpointslice="web-front-b4n9q"}: 1
kube_endpointslice_endpoints{namespace="shop", endpointslice="web-front-x7k2p", ready="true"}: 1
kube_endpointslice_endpoints{namespace="shop", endpointslice="web-front-b4n9q", ready="false"}: 1
kube_service_info{namespace="shop", service="workers", cluster_ip="None"}: 1
kube_endpointslice_info{namespace="shop", endpointslice="workers-m5t8z"}: 1
kube_service_info{namespace="shop", service="mail", external_name="mail.example.org"}: 1
kube_service_info{namespace="shop", service="legacy", cluster_ip="10.96.0.21"}: 1
kube_endpointslice_info{namespace="shop", endpointslice="legacy"}: 1
kube_endpointslice_endpoints{namespace="shop", endpointslice="legacy"}: 1
kube_service_info{namespace="preview", service="web-front", cluster_ip="10.96.0.22"}: 1
kube_endpointslice_info{namespace="preview", endpointslice="web-front-c6d2w"}: 1
kube_deployment_spec_replicas{namespace="preview", deployment="shop"}: 0
kube_service_info{namespace="archive", service="db", cluster_ip="10.96.0.23"}: 1
kube_endpointslice_info{namespace="archive", endpointslice="db-h2j4l"}: 1
kube_statefulset_replicas{namespace="archive", statefulset="postgres"}: 0

# Backups and certificates. The tests begin at time 0.
plainkube_etcd_backup_last_run_timestamp_seconds{instance="a"}: -1800
plainkube_etcd_backup_last_success_timestamp_seconds{instance="a"}: -1800
plainkube_etcd_backup_last_run_ok{instance="a"}: 1
plainkube_etcd_backup_repository_ok{instance="a"}: 1
plainkube_etcd_backup_proven{instance="a"}: 1
plainkube_etcd_check_last_run_ok{instance="a"}: 1
plainkube_etcd_rehearsal_last_run_ok{instance="a"}: 1
plainkube_etcd_rehearsal_last_success_timestamp_seconds{instance="a"}: -600000
plainkube_certificate_not_before_timestamp_seconds{instance="a", path="/etc/etcd/pki/peer.crt"}: -3600
plainkube_certificate_not_after_timestamp_seconds{instance="a", path="/etc/etcd/pki/peer.crt"}: 31536000
plainkube_ingress_certificate_not_before_timestamp_seconds{node="a", secret="shop/site"}: -3600
plainkube_ingress_certificate_not_after_timestamp_seconds{node="a", secret="shop/site"}: 7700000
plainkube_regular_run_began_timestamp_seconds{node="b"}: -3600
plainkube_regular_run_due_timestamp_seconds{node="b"}: 2000000
# This host was down during the last runs.
plainkube_regular_run_began_timestamp_seconds{node="c"}: -3000000
plainkube_regular_run_due_timestamp_seconds{node="c"}: -200000

# Limits
process_open_fds{job="apiserver", node="b"}: 20
process_max_fds{job="apiserver", node="b"}: 100
process_open_fds{job="etcd", node="b"}: 70
process_max_fds{job="etcd", node="b"}: 100
plainkube_proxy_connections_ratio{node="b", unit="plainkube-api-proxy.service"}: 0.6
kube_service_spec_type{namespace="mail", service="smtp", type="LoadBalancer"}: 1
kube_service_spec_type{namespace="mail", service="imap", type="LoadBalancer"}: 1
kube_service_status_load_balancer_ingress{namespace="mail", service="smtp"}: 1
kube_service_status_load_balancer_ingress{namespace="mail", service="imap"}: 1
node_nf_conntrack_entries{node="b"}: 70
node_nf_conntrack_entries_limit{node="b"}: 100

# Units and logs
plainkube_volume_used_bytes{node="a", namespace="shop", persistentvolumeclaim="limited"}: 80
plainkube_volume_size_bytes{node="a", namespace="shop", persistentvolumeclaim="limited"}: 100
plainkube_volume_limit_bytes{node="a", namespace="shop", persistentvolumeclaim="limited"}: 100
plainkube_volume_used_bytes{node="b", namespace="shop", persistentvolumeclaim="measured"}: 95
plainkube_volume_size_bytes{node="b", namespace="shop", persistentvolumeclaim="measured"}: 100
plainkube_volume_limit_bytes{node="b", namespace="shop", persistentvolumeclaim="measured"}: 0
plainkube_units_checked_timestamp_seconds{node="HOST"}: "+30"
plainkube_unit_running{node="b", unit="plainkube-firewall.service"}: 1
plainkube_unit_restarts_total{node="b", unit="plainkube-load-balancer.service"}: 4
plainkube_logs_queue_bytes{node="b"}: 25
plainkube_logs_queue_limit_bytes{node="b"}: 100
plainkube_logs_lost_total{node="b", cause="deleted"}: 2
