---
# How a user narrows what each playbook destroys or interrupts. The check of -e derives its refusals from this.
#
#   hosts    The inputs that choose its hosts, or --limit. Messages name the first. Empty if it cannot spare a host,
#            and missing if it does not work on hosts.
#   instead  What to do instead, if it cannot spare a host.
#   roles    The groups of the cluster on which it works, if not all.
#   shares   Inputs of other playbooks that a script may also pass to this one, because it runs before or after them.
#   inputs   Its inputs that can make it do less, each with the values that do:
#              a list            all values, from the one that does least
#              lower, higher     a number
#              choice            one of the choices in its specification
#              any               every value but the one in effect, such as another snapshot
#              any_with_prefix   the same, if the last word of the name is too common to prove anything alone

harmful:
  activate_twin:
    hosts: []
    inputs: {twin_accept_incomplete: [false, true]}
  apply_guard_rails:
    inputs:
      guard_rails_force: [false, true]
      guard_rails_kubeconfig: any_with_prefix
      guard_rails_rules: any_with_prefix
  apply_quotas:
    inputs:
      quota_delete_namespaces: [false, true]
      quota_document: any_with_prefix
      quota_file: any_with_prefix
      quota_force: [false, true]
      quota_kubeconfig: any_with_prefix
      quota_on_shrink: [fail, report, force]
  defragment_etcd:
    hosts: []
    roles: [etcd]
    inputs: {defragment_min_fragmentation: higher, defragment_min_megabytes: higher}
  grant_access:
    inputs: {grant_access_kubeconfig: any_with_prefix}
  harden_hosts:
    hosts: [--limit]
    inputs: {host_hardening_skip: any}
  maintain_hosts:
    hosts: [--limit]
    inputs: {maintain_reboot: [never, due, always]}
  migrate_etcd:
    hosts: []
    roles: [etcd]
    inputs: {etcd_migrate_start_over: [false, true]}
  refresh_twin:
    hosts: []
    inputs: {twin_exclude: any, twin_running_namespaces: any, twin_snapshot: any}
  remove_node:
    hosts: [host, remove_node_host]
    inputs: {remove_node_lost: [false, true]}
  replace_etcd_member:
    hosts: [member, etcd_replace_member]
  reset:
    hosts: [--limit]
    inputs: {reset_remove_snapshots: [false, true], reset_remove_state: [false, true]}
  restore_etcd:
    hosts: []
    instead: To rebuild one member, run plainkube.cluster.replace_etcd_member. To restore the data of one on all, set etcd_restore_from_member.
    roles: [etcd]
    inputs:
      etcd_restore_checked_id: any
      etcd_restore_from: choice
      etcd_restore_from_member: any
      etcd_restore_snapshot: any
      etcd_restore_undo: [true, false]
  rotate_keys:
    hosts: []
    inputs:
      rotate_keys_accept_dependents: [false, true]
      rotate_keys_minimum_age_hours: higher
      rotate_keys_only: choice
      rotate_keys_roll_back: [true, false]
      rotate_keys_stop_after: [trust, issue, drop, end]
  run_drill:
    hosts: [drill_target]
    inputs: {drill_registries: any_with_prefix, drill_seconds: any, drill_target: any_with_prefix}
  site:
    hosts: [--limit]
    shares: [drill_target, etcd_replace_member, explain_only_host, member, remove_node_host]
    inputs: {host_hardening_skip: any_with_prefix}
  upgrade_cluster:
    hosts: [--limit]
    inputs:
      upgrade_batch_size: lower
      upgrade_ignore_removed_apis: [false, true]
      upgrade_roll_back: [true, false]
      upgrade_stop_after: [snapshot, control_plane, soak, finalize, canary, nodes]

harmless:
  audit_ingress: {}
  audit_workloads: {}
  backup_etcd: {}
  collect_evidence: {}
  compare_clusters: {}
  configure_awx: {}
  describe_cluster: {}
  explain_host: &explain {hosts: [host, explain_only_host]}
  explain_node: *explain
  explain_service: *explain
  export_drills: {}
  export_monitoring: {}
  list_certificates: {}
  restore_keys: {}
  verify_cluster: {}
