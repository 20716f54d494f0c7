---
requires_ansible: ">=2.22.0"
# To set common options once: module_defaults: {group/plainkube.cluster.etcd: {endpoints: ..., ca_cert: ...}}
action_groups:
  etcd:
    - etcd_defragment
    - etcd_info
    - etcd_member
    - etcd_migrate
    - etcd_restore
    - etcd_restore_info
    - etcd_snapshot
    - etcd_version_gate
# The date is that of the last release that had the plugin: ansible-test refuses a version that is not released yet.
plugin_routing:
  modules:
    component:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role of the component, or the modules files and units.
    confirm_reset:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.reset.
    etcd_first_start:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.etcd.
    etcd_restore_step:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.etcd_restore.
    lost_secrets:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.authorities.
    network_policy_rules:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.network_policy.
    objects:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use plainkube_applications, or the module kubernetes.core.k8s.
    preflight:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.preflight.
    preflight_facts:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.preflight.
    reset:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.reset.
    reset_facts:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.reset.
    sealed_state:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use plainkube_state_passphrase with the role plainkube.cluster.authorities.
    validate_contract:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.cluster.
    verify_network_policy:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: Use the role plainkube.cluster.verify, which makes the same test.
    verify_workload:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.verify.
  filter:
    address_in:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: Use cluster_facts.api_service_ip or cluster_facts.dns_service_ip, or the filter ansible.utils.nthhost.
    component_versions:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the variable cluster_versions.
    edge_certificates:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.edge.
    edge_cluster_faults:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.edge.
    edge_services:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the variable cluster_edge_services.
    expected_on:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the module plainkube.cluster.host_info without its option expected.
    firewall:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the module plainkube.cluster.host_info.
    https_urls:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use cluster_facts.etcd_endpoints or cluster_facts.topology.
    image_reference:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the present default from docs/reference/variables.md.
    ingress_instances:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: Use cluster_facts.ingress_instances.
    ingress_leftovers:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: The role plainkube.cluster.ingress_controller removes these objects itself.
    ingress_listens:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: Use the ports in cluster_facts.ingress_instances.
    ingress_requests:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.verify.
    kube_reserved:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the variable node_kube_reserved.
    listeners:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the module plainkube.cluster.host_info.
    network_traits:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: Use cluster_facts.network.
    node_labels:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: Use cluster_facts.node_labels.
    registry_hosts_files:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.container_runtime.
    running_versions:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the playbook plainkube.cluster.describe_cluster.
    topology:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: Use cluster_facts.topology.
    without_empty:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the filters dict2items, rejectattr and items2dict.
    workload_checks:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the role plainkube.cluster.verify.
    workload_summary:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: Use the role plainkube.cluster.verify.
  lookup:
    api_object:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the lookup kubernetes.core.k8s.
    components:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the module plainkube.cluster.host_info.
    ports:
      tombstone:
        removal_date: "2027-01-05"
        warning_text: It was internal. Use the variable cluster_ports.
