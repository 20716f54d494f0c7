---
__control_plane_api_dns_names:
  - kubernetes
  - kubernetes.default
  - kubernetes.default.svc
  - "kubernetes.default.svc.{{ plainkube_cluster_domain }}"
  - localhost
  - "{{ inventory_hostname }}"

__control_plane_etcd_members: >-
  {{ cluster_facts.topology.etcd | plainkube.cluster._compute('preferred_members', inventory_hostname, cluster_facts.topology.control_plane) }}
__control_plane_etcd_socket: /run/plainkube-etcd-proxy/admin.sock

__control_plane_arguments: "{{ control_plane_apiserver_extra_arguments | plainkube.cluster._compute('api_server_arguments') }}"
# The hosts whose certificates are accepted. A restore has no preflight, so only its comparison knows those that the inventory lacks.
__control_plane_members: >-
  {{ (__cluster_compared['_record'].facts['_peers'] | default(__cluster_peers)).kinds | reject('in', __control_plane_lost | default([])) | list }}

# This host's kubelet stands for all: they have the same CA.
__control_plane_has_cut_off_kubelets: "{{ __preflight_facts.facts.identity | default({}) | plainkube.cluster._compute('cut_off') }}"

# Whether every worker has a zone.
__control_plane_has_zones: >-
  {{ cluster_facts.topology.workers | map(attribute='name') | map('extract', cluster_facts.node_labels)
     | reject('contains', 'topology.kubernetes.io/zone') | list == [] }}

# Ansible replaces a mapping as a whole. A key that the inventory leaves out keeps its value from defaults/main.yml.
__control_plane_pod_security: "{{ {'enforce': 'baseline', 'audit': 'restricted', 'warn': 'restricted'} | combine(control_plane_pod_security) }}"
__control_plane_event_rate: "{{ {'qps': 1000, 'burst': 5000} | combine(control_plane_event_rate) }}"
__control_plane_audit_keep: "{{ {'days': 30, 'files': 100, 'megabytes': 100} | combine(control_plane_audit_keep) }}"

# What two clusters should have in common. It has no secrets and no addresses of hosts. Kubernetes reports its own version.
__control_plane_description:
  name: "{{ plainkube_cluster_name }}"
  versions: "{{ cluster_versions | dict2items | rejectattr('key', 'in', ['kubernetes', 'containerd']) | items2dict }}"
  settings:
    plainkube_certificate_days: "{{ plainkube_certificate_days }}"
    plainkube_cluster_domain: "{{ plainkube_cluster_domain }}"
    plainkube_dns_ndots: "{{ plainkube_dns_ndots }}"
    plainkube_firewall: "{{ plainkube_firewall | bool }}"
    plainkube_hardening: "{{ plainkube_hardening | bool }}"
    plainkube_ingress: "{{ plainkube_ingress }}"
    plainkube_iscsi_clients: "{{ plainkube_iscsi_clients | bool }}"
    plainkube_kube_proxy: "{{ plainkube_kube_proxy | bool }}"
    plainkube_metrics: "{{ plainkube_metrics | bool }}"
    plainkube_monitoring: "{{ plainkube_monitoring | bool }}"
    plainkube_network: "{{ plainkube_network }}"
    plainkube_network_backend: "{{ plainkube_network_backend }}"
    plainkube_network_policy: "{{ plainkube_network_policy | bool }}"
    plainkube_nfs_clients: "{{ plainkube_nfs_clients | bool }}"
    plainkube_node_dns: "{{ plainkube_node_dns | bool }}"
    plainkube_pod_cidr: "{{ plainkube_pod_cidr }}"
    plainkube_pod_cidr_ipv6: "{{ plainkube_pod_cidr_ipv6 }}"
    plainkube_service_cidr: "{{ plainkube_service_cidr }}"
    plainkube_service_cidr_ipv6: "{{ plainkube_service_cidr_ipv6 }}"
    plainkube_storage: "{{ plainkube_storage | bool }}"
    control_plane_admission_plugins: "{{ control_plane_admission_plugins }}"
    control_plane_apiserver_extra_arguments: "{{ control_plane_apiserver_extra_arguments }}"
    control_plane_controller_manager_extra_arguments: "{{ control_plane_controller_manager_extra_arguments }}"
    control_plane_node_lost_seconds: "{{ control_plane_node_lost_seconds }}"
    control_plane_pod_security: "{{ control_plane_pod_security }}"
    control_plane_pod_security_exempt_namespaces: "{{ control_plane_pod_security_exempt_namespaces }}"
    control_plane_scheduler_extra_arguments: "{{ control_plane_scheduler_extra_arguments }}"
