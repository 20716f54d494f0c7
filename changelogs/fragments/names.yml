---
breaking_changes:
  - >-
    Roles - Three roles and their variables are now named after their unit or module. ``dns_cache`` is ``node_dns``,
    ``tenancy`` is ``quota``, and ``audit`` is ``workload_audit``. For example, change ``plainkube_dns_cache`` to
    ``plainkube_node_dns``, ``tenancy_file`` to ``quota_file``, and ``audit_rules`` to ``workload_audit_rules``. A
    role or variable with its old name is an error that gives the new one. If you use AWX, run ``configure_awx.yml`` again.
  - >-
    Roles - ``etcd_restore_member`` is now ``etcd_replace_member``. ``-e member=HOST`` works as before.
