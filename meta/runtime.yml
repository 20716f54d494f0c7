---
requires_ansible: ">=2.22.0"
# To set common options once: module_defaults: {group/plainkube.cluster.etcd: {endpoints: ..., ca_cert: ...}}
action_groups:
  etcd:
    - _etcd_alarm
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
    verify_network_policy:
      tombstone: {removal_date: "2027-01-05", warning_text: "Use the role plainkube.cluster.verify, which makes the same test."}
  filter:
    address_in:
      tombstone: {removal_date: "2027-01-05", warning_text: "Use cluster_facts.api_service_ip or cluster_facts.dns_service_ip, or the filter ansible.utils.nthhost."}
    ingress_instances:
      tombstone: {removal_date: "2027-01-05", warning_text: "Use cluster_facts.ingress_instances."}
    ingress_leftovers:
      tombstone: {removal_date: "2027-01-05", warning_text: "The role plainkube.cluster.ingress_controller removes these objects itself."}
    ingress_listens:
      tombstone: {removal_date: "2027-01-05", warning_text: "Use the ports in cluster_facts.ingress_instances."}
    network_traits:
      tombstone: {removal_date: "2027-01-05", warning_text: "Use cluster_facts.network."}
    node_labels:
      tombstone: {removal_date: "2027-01-05", warning_text: "Use cluster_facts.node_labels."}
    topology:
      tombstone: {removal_date: "2027-01-05", warning_text: "Use cluster_facts.topology."}
    workload_summary:
      tombstone: {removal_date: "2027-01-05", warning_text: "Use the role plainkube.cluster.verify."}
