---
removed_features:
  - |-
    Names - These no longer work. If other software has a variable with such a name, list it in ``plainkube_foreign_variables``.

    .. list-table::
       :header-rows: 1

       * - Removed
         - Use instead
       * - Playbooks with hyphens, such as ``verify-cluster.yml``
         - The same name with underscores. ``replace_etcd_member`` takes ``confirm`` instead of ``etcd_restore_confirm``
       * - Role ``audit``, variables ``audit_*``
         - ``workload_audit``, ``workload_audit_*``
       * - Role ``tenancy``, variables ``tenancy_*``
         - ``quota``, ``quota_*``
       * - Role ``dns_cache``, its variables ``dns_cache_*``, and ``plainkube_dns_cache*``
         - ``node_dns``, ``node_dns_*``, ``plainkube_node_dns*``. ``dns_cache_seconds`` belongs to the role ``dns``, and stays
       * - Role ``node_base``
         - Remove it from your play
       * - Entry ``member`` of ``etcd_restore``, ``etcd_restore_member``
         - Entry ``replace`` of ``etcd``, ``etcd_replace_member``
       * - Entry ``labels`` of ``node``
         - Role ``dns``
       * - ``api_proxy_port``
         - ``plainkube_api_port``
       * - ``etcd_restore_former``
         - Remove it
       * - ``ingress_traefik_reserved_hosts``
         - ``ingress_controller_reserved_hosts``, which also applies to NGINX
       * - ``node_base_certificate_days``
         - ``plainkube_certificate_days``. For nodes alone, set ``node_certificate_days``, ``kube_proxy_certificate_days``,
           ``network_certificate_days`` and ``kube_router_certificate_days``
       * - ``node_labels``, which had no effect
         - ``plainkube_node_labels``
       * - ``auto`` for ``quota_confinement``, and for ``confinement`` of the module ``quota``
         - ``deny``, which is now the default of both, or ``warn``
       * - ``plainkube_drain_discard`` for the local volumes of a node that you remove
         - Name each claim in ``local_volumes_discard``, which deletes it
       * - containerd 2.3.4 in ``plainkube_versions``
         - 2.3.7
       * - Annotation ``nginx.org/websocket-services`` without ``nginx.org/location-snippets``
         - Remove it from your manifests and values. Websockets work without it
       * - Middleware name ``plainkube-ready`` for Traefik
         - Another name
       * - ``cluster_api_behind_edge``, ``cluster_api_endpoint``, ``cluster_api_servers``, ``cluster_api_service_ip``,
           ``cluster_dns_addresses``, ``cluster_dns_service_ip``, ``cluster_dual_stack``, ``cluster_enforces_policies``,
           ``cluster_etcd_endpoints``, ``cluster_ingress_instances``, ``cluster_network``, ``cluster_network_units``,
           ``cluster_node_labels``, ``cluster_pod_cidrs``, ``cluster_runs_kube_router``, ``cluster_service_cidrs``, ``cluster_topology``
         - The key of ``cluster_facts`` without the prefix, such as ``cluster_facts.topology``
       * - ``cluster_first_control_plane`` (the variable, not the group)
         - ``cluster_facts.topology.control_plane[0].name``
       * - ``cluster_is_ingress``
         - ``'ingress' in cluster_kinds``
       * - ``cluster_artifacts``
         - ``cluster_versions``
       * - ``cluster_node_extras``
         - ``plainkube_node_dns`` and ``plainkube_network``
       * - Keys ``policies``, ``node_dns``, ``edge_address``, ``metrics`` and ``load_balancer`` of ``cluster_traffic``
         - ``cluster_facts.enforces_policies``, and the ``plainkube_*`` variables
       * - Module ``verify_network_policy``
         - Role ``verify``
       * - Modules ``component``, ``confirm_reset``, ``etcd_first_start``, ``etcd_restore_step``, ``lost_secrets``,
           ``network_policy_rules``, ``objects``, ``preflight``, ``preflight_facts``, ``reset``, ``reset_facts``, ``sealed_state``,
           ``validate_contract`` and ``verify_workload``, lookups ``api_object``, ``components`` and ``ports``, and all filters
         - The error names the successor
       * - Filter ``expected_on`` in a task of ``host_info``
         - Remove the option ``expected``
       * - An internal plugin, such as ``image_reference``, in a default that you have copied
         - Copy the `present default <docs/reference/variables.md>`__
       * - ``state: known`` and the result ``kept_revision`` of the module ``etcd_restore``
         - ``etcd_restore_info``
       * - Result ``finished`` of ``etcd_restore`` and ``etcd_restore_info``
         - ``finished_token``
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
       * - ``tools/artifacts pin``
         - The playbook ``pin_checksums``. Your ``plainkube_artifact_checksums`` still count
       * - The package ``ansible`` in a checkout's ``.venv``
         - It has ansible-core and ``awx.awx``. Install other collections with ``ansible-galaxy``
