minor_changes:
  - >-
    Inventory - An unknown variable that starts with the name of a role, such as ``dns_servers``, is a warning instead of an error. A run also
    warns about Kubespray's addresses and networks, and about inputs such as ``network_mtu`` that replace a ``plainkube_*`` variable:
    `inventory <docs/inventory.md>`__.
bugfixes:
  - >-
    Inventory - The playbooks no longer run on your own groups with names such as ``cluster_nodes``, and no longer add hosts to them.
  - >-
    Inventory - Vaults and broken variables of hosts outside the cluster no longer stop a run. These hosts no longer get ``cluster_facts``.
  - >-
    Inventory - ``plainkube_http_proxy`` can end with a slash. An ``edge_router_password`` of more than 8 characters is refused before any change.
  - >-
    Ansible - The playbooks work with ``private_role_vars``, warn about ``--tags``, and explain why they refuse the strategy ``free``.
  - >-
    Ansible - Rolling changes of nodes no longer need ``/proc`` on the controller, which macOS does not have.
  - >-
    Summary - It no longer says that nothing would change if no task ran or the dry run failed, and a dry run names each process once.
  - >-
    Quotas - Without a tenants document, ``apply_quotas.yml`` names the variable ``plainkube_tenants``.
