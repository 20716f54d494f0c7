---
# What the check of -e knows about the playbooks. A harmful one destroys or interrupts, so it refuses a variable that nothing reads.
#
#   reads    Its own inputs. Playbooks that do not list them do not read them. All other inputs are settings of the cluster.
#   hosts    The variables that choose its hosts, or --limit. Messages name the first. Empty if it cannot spare a host,
#            and missing if it does not work on hosts.
#   instead  What to do instead, if it cannot spare a host.

# These pass in every playbook.
everywhere:
  - confirm
  - __*
  # How Ansible reaches a host. Not all of ansible_*: ansible_limit and ansible_check_mode have no effect.
  - ansible_*_interpreter
  - ansible_*_pass
  - ansible_*_password
  - ansible_*_user
  - ansible_admin_users
  - ansible_async_dir
  - ansible_become*
  - ansible_common_remote_group
  - ansible_connection
  - ansible_control_path*
  - ansible_host_key_checking
  - ansible_pass*
  - ansible_pipelining
  - ansible_port
  - ansible_private_key*
  - ansible_remote_tmp
  - ansible_s[cf]*p_*
  - ansible_shell_*
  - ansible_ssh*
  - ansible_su_*
  - ansible_sudo_*
  - ansible_system_tmpdirs
  - ansible_timeout
  - ansible_user
  # What AWX gives to all jobs: its own variables, the plan of a workflow, and the credentials of the role awx_setup
  - awx_*
  - tower_*
  - _awx_*
  - compare_clusters_other_kubeconfig
  - guard_rails_kubeconfig
  - ingress_audit_kubeconfig
  - quota_kubeconfig
  - workload_audit_kubeconfig

harmful:
  activate_twin: {reads: [twin_*, local_volumes_discard], hosts: []}
  apply_guard_rails: {reads: [guard_rails_*]}
  apply_quotas: {reads: [quota_*]}
  defragment_etcd: {reads: [defragment_*], hosts: []}
  grant_access: {reads: [grant_access_*]}
  harden_hosts: {hosts: [--limit]}
  maintain_hosts: {reads: [maintain_*], hosts: [--limit]}
  migrate_etcd: {reads: [etcd_migrate_*], hosts: []}
  move_volume: {reads: [claim, to, local_volumes_claims, local_volumes_hosts, local_volumes_to], hosts: [host, local_volumes_hosts]}
  refresh_twin: {reads: [twin_*], hosts: []}
  remove_node: {reads: [remove_node_*, reset_remove_snapshots, local_volumes_discard], hosts: [host, remove_node_host]}
  replace_etcd_member: {reads: [etcd_replace_*], hosts: [member, etcd_replace_member]}
  reset: {reads: [reset_*], hosts: [--limit]}
  restore_etcd:
    reads: [etcd_restore_*]
    hosts: []
    instead: To rebuild one member, run plainkube.cluster.replace_etcd_member. To restore the data of one on all, set etcd_restore_from_member.
  restore_volume:
    reads: [claim, to, snapshot, local_volumes_claims, local_volumes_confirm, local_volumes_former_hosts, local_volumes_snapshot, local_volumes_to]
    hosts: []
    instead: To choose the node, add -e to=HOST.
  rotate_keys: {reads: [rotate_keys_*], hosts: []}
  run_drill: {reads: [drill_*], hosts: [drill_target]}
  schedule_regular_run: {reads: [regular_run_*], hosts: []}
  shut_down_cluster: {reads: [shut_down_*], hosts: [], instead: "To reboot single hosts, run plainkube.cluster.maintain_hosts."}
  site: {reads: [quota_*], hosts: [--limit]}
  upgrade_cluster: {reads: [upgrade_*], hosts: [--limit]}

harmless:
  audit_ingress: {reads: [ingress_audit_*]}
  audit_workloads: {reads: [workload_audit_*]}
  backup_etcd: {}
  backup_volumes: {reads: [claim, local_volumes_claims, local_volumes_new_repository]}
  collect_evidence: {reads: [evidence_*]}
  compare_clusters: {reads: [compare_clusters_*]}
  configure_awx: {}
  describe_cluster: {}
  explain_host: &explain {reads: [explain_*], hosts: [host, explain_only_host]}
  explain_node: *explain
  explain_service: {<<: *explain, reads: [explain_*, service]}
  export_drills: {reads: [drill_*]}
  export_monitoring: {reads: [export_monitoring_*]}
  fill_mirror: &mirror {reads: [mirror_architectures]}
  list_certificates: {reads: [certificate_list_*]}
  pin_checksums: *mirror
  restore_keys: {reads: [etcd_restore_snapshot]}
  status: {reads: [status_*]}
  verify_cluster: {}
