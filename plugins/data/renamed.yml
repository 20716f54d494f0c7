---
# The variables of earlier releases. They keep working, with a warning. docs/releases.md lists all kinds of old names.

# Old name: new name. Ansible has no aliases for variables, so the default of the new one is "{{ old | default(...) }}".
# api_proxy_port is not such a default: it only ever worked with the value of plainkube_api_port.
variables:
  api_proxy_port: plainkube_api_port
  audit_baseline: workload_audit_baseline
  audit_cluster_name: workload_audit_cluster_name
  audit_exclude_namespaces: workload_audit_exclude_namespaces
  audit_exemptions: workload_audit_exemptions
  audit_fail_on: workload_audit_fail_on
  audit_kubeconfig: workload_audit_kubeconfig
  audit_namespaces: workload_audit_namespaces
  audit_report_html: workload_audit_report_html
  audit_report_json: workload_audit_report_json
  audit_report_junit: workload_audit_report_junit
  audit_rules: workload_audit_rules
  audit_write_baseline: workload_audit_write_baseline
  dns_cache_address: node_dns_address
  dns_cache_cluster_dns: node_dns_cluster_dns
  dns_cache_cluster_seconds: node_dns_cluster_seconds
  dns_cache_concurrent: node_dns_concurrent
  dns_cache_denial_seconds: node_dns_denial_seconds
  dns_cache_entries: node_dns_entries
  dns_cache_hosts: node_dns_hosts
  dns_cache_oom_score_adjust: node_dns_oom_score_adjust
  dns_cache_outside_seconds: node_dns_outside_seconds
  dns_cache_stale: node_dns_stale
  dns_cache_stale_wait: node_dns_stale_wait
  dns_cache_upstreams: node_dns_upstreams
  dns_cache_zones: node_dns_zones
  etcd_restore_member: etcd_replace_member
  ingress_traefik_reserved_hosts: ingress_controller_reserved_hosts
  plainkube_dns_cache: plainkube_node_dns
  plainkube_dns_cache_address: plainkube_node_dns_address
  plainkube_dns_cache_fallback: plainkube_node_dns_fallback
  tenancy_delete_namespaces: quota_delete_namespaces
  tenancy_document: quota_document
  tenancy_file: quota_file
  tenancy_force: quota_force
  tenancy_kubeconfig: quota_kubeconfig
  tenancy_on_shrink: quota_on_shrink
  tenancy_report_csv: quota_report_csv
  tenancy_report_junit: quota_report_junit

# The default of several variables, each of which may differ from it.
split:
  node_base_certificate_days: [node_certificate_days, kube_proxy_certificate_days, network_certificate_days, kube_router_certificate_days]

# Accepted, and no longer needed.
unneeded:
  etcd_restore_former: the role etcd_restore reads the progress of a restore from the hosts

# Values that the role cluster derived, each with the expression that gives it today.
derived:
  cluster_api_behind_edge: cluster_facts.api_behind_edge
  cluster_api_endpoint: cluster_facts.api_endpoint
  cluster_api_servers: cluster_facts.api_servers
  cluster_api_service_ip: cluster_facts.api_service_ip
  cluster_dns_addresses: cluster_facts.dns_addresses
  cluster_dns_service_ip: cluster_facts.dns_service_ip
  cluster_dual_stack: cluster_facts.dual_stack
  cluster_enforces_policies: cluster_facts.enforces_policies
  cluster_etcd_endpoints: cluster_facts.etcd_endpoints
  cluster_first_control_plane: cluster_facts.topology.control_plane[0].name
  cluster_ingress_instances: cluster_facts.ingress_instances
  cluster_is_ingress: "'ingress' in cluster_kinds"
  cluster_network_units: cluster_facts.network_units
  cluster_node_labels: cluster_facts.node_labels
  cluster_pod_cidrs: cluster_facts.pod_cidrs
  cluster_runs_kube_router: cluster_facts.runs_kube_router
  cluster_service_cidrs: cluster_facts.service_cidrs

# The same, where today's value has another form.
converted:
  cluster_topology:
    successor: cluster_facts.topology
    value: "{{ cluster_facts.topology | dict2items | rejectattr('key', 'in', ['kinds', 'monitoring']) | items2dict }}"
  cluster_network:
    successor: cluster_facts.network
    value: "{{ cluster_facts.network | combine({'checks': cluster_facts.network.units | map('splitext') | map('first') | list}) }}"
  cluster_node_extras:
    successor: plainkube_node_dns, plainkube_network and cluster_facts.runs_kube_router
    value: >-
      {{ (['dns_cache'] if plainkube_node_dns | bool else []) + (['flannel'] if plainkube_network == 'flannel' else [])
         + (['kube_router'] if cluster_facts.runs_kube_router else []) }}
  cluster_artifacts:
    successor: cluster_versions
    value:
      etcd:
        - {name: etcd, version: "{{ cluster_versions.etcd }}"}
      control_plane:
        - {name: kube-apiserver, version: "{{ cluster_versions.kubernetes }}"}
        - {name: kube-controller-manager, version: "{{ cluster_versions.kubernetes }}"}
        - {name: kube-scheduler, version: "{{ cluster_versions.kubernetes }}"}
        - {name: kubectl, version: "{{ cluster_versions.kubernetes }}"}
      worker:
        - {name: containerd, version: "{{ cluster_versions.containerd }}"}
        - {name: runc, version: "{{ cluster_versions.runc }}"}
        - {name: cni-plugins, version: "{{ cluster_versions['cni-plugins'] }}"}
        - {name: crictl, version: "{{ cluster_versions.crictl }}"}
        - {name: kubelet, version: "{{ cluster_versions.kubernetes }}"}
        - {name: kube-proxy, version: "{{ cluster_versions.kubernetes }}"}
      dns_cache:
        - {name: coredns-binary, version: "{{ cluster_versions.coredns }}"}
      flannel:
        - {name: flannel, version: "{{ cluster_versions.flannel }}"}
      kube_router:
        - {name: kube-router, version: "{{ cluster_versions['kube-router'] }}"}
      edge: []
