---
removed_features:
  - |-
    Old names - They no longer work. A run with a removed input stops before any change, and names its successor. If other software
    has a variable with such a name, list it in ``plainkube_foreign_variables``. If AWX has surveys with old names, run
    ``configure_awx.yml`` again.

    .. list-table::
       :header-rows: 1

       * - Removed
         - Use instead
       * - Playbooks with hyphens, such as ``verify-cluster.yml``
         - The same name with underscores. ``replace_etcd_member.yml`` takes ``confirm`` instead of ``etcd_restore_confirm``
       * - Role ``audit``, variables ``audit_*``
         - ``workload_audit``, ``workload_audit_*``
       * - Role ``tenancy``, variables ``tenancy_*``
         - ``quota``, ``quota_*``
       * - Role ``dns_cache``, its variables ``dns_cache_*``, and ``plainkube_dns_cache*``
         - ``node_dns``, ``node_dns_*``, ``plainkube_node_dns*``. ``dns_cache_seconds`` belongs to the role ``dns``, and stays
       * - Role ``node_base``
         - Remove it from your play
       * - ``node_base_certificate_days``
         - ``plainkube_certificate_days``. For nodes alone, set ``node_certificate_days``, ``kube_proxy_certificate_days``,
           ``network_certificate_days`` and ``kube_router_certificate_days``
       * - Entry ``member`` of ``etcd_restore``, ``etcd_restore_member``
         - Entry ``replace`` of ``etcd``, ``etcd_replace_member``
       * - Entry ``labels`` of ``node``
         - Role ``dns``
       * - ``node_labels``, which had no effect
         - ``plainkube_node_labels``
       * - ``api_proxy_port``
         - ``plainkube_api_port``
       * - ``etcd_restore_former``
         - Remove it
       * - ``cluster_topology``, ``cluster_api_endpoint``, ``cluster_network`` and the other derived variables that are keys of
           ``cluster_facts``
         - ``cluster_facts.topology``, ``cluster_facts.api_endpoint`` and so on
       * - ``cluster_first_control_plane`` (the variable, not the group), ``cluster_is_ingress``, ``cluster_artifacts``,
           ``cluster_node_extras``
         - ``cluster_facts.topology.control_plane[0].name``, ``'ingress' in cluster_kinds``, ``cluster_versions``, and
           ``plainkube_node_dns`` with ``plainkube_network``
       * - Keys ``policies``, ``node_dns``, ``edge_address``, ``metrics`` and ``load_balancer`` of ``cluster_traffic``
         - ``cluster_facts.enforces_policies``, and the ``plainkube_*`` variables
       * - Module ``verify_network_policy``
         - Role ``verify``
       * - Plugins that were marked ``[OLD NAME]`` or ``[INTERNAL]``, among them all filters
         - The error names the successor
       * - Filter ``expected_on`` in a task of ``host_info``
         - Remove the option ``expected``
       * - An internal plugin, such as ``image_reference``, in a default that you have copied
         - Copy the present default from ``docs/reference/variables.md``
       * - ``etcd_restore`` with ``state: known``, and its result ``kept_revision``
         - ``etcd_restore_info``
       * - Results ``items`` of ``artifacts``, ``keys`` of ``etcd_snapshot_info``, ``keys`` of ``etcd_migrate``
         - ``artifacts``, ``entries``, ``key_count``
       * - Check types ``dial`` and ``etcd_first_start``
         - ``http``, ``tcp`` or ``dns`` with ``source``; the role ``etcd``
       * - Audit predicate ``rbac_exec``
         - ``rbac_grants``. Add the settings ``groups: [""]`` and ``verbs: [create, get, patch]``
       * - Files of audits and quotas that are only found beside the playbook
         - A path that is absolute, or relative to the working directory
       * - ``data/*.schema.json``
         - ``plugins/data/*.schema.json``
minor_changes:
  - >-
    Releases - Only a major release has breaking changes or removes something: `what stays compatible
    <docs/releases.md#what-stays-compatible>`__.
bugfixes:
  - >-
    Reference - The examples of all plugins run as printed.
