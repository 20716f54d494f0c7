---
# What each file of fault tests proves. Its pass counts until the file itself or one of these paths changes.
# An entry is a group, a file or a directory, and * also matches slashes. A file that is not listed names the product.
groups:
  product: [extensions, playbooks, plugins, roles, meta, site.yml, ansible.cfg, requirements.txt, constraints.txt, .python-version]
  addresses: [roles/shared_addresses, roles/load_balancer, plugins/*addresses*]
  backups: [roles/etcd_backup, roles/etcd_restore, playbooks/backup*, playbooks/restore*]
  checks: [roles/verify, playbooks/verify*, plugins/*/_checks, plugins/*/health.py, plugins/*/_verify_*]
  control-plane: [roles/control_plane, roles/api_proxy]
  edge: [roles/edge, plugins/*/edge*]
  etcd: [roles/etcd, plugins/*etcd*, tests/faults/etcd_faults.py]
  hardening: [roles/host_hardening, roles/host_firewall, playbooks/harden_hosts.yml, plugins/*harden*, plugins/*firewall*]
  hosts: [roles/host, roles/preflight, plugins/*preflight*, plugins/module_utils/_host, plugins/*/_packages]
  keys: [roles/authorities, plugins/*/_pki, plugins/*/authorities.py, plugins/*/certificates*, plugins/*/_lookups/keys.py]
  life:
    [tests/faults/life*.py, tests/faults/limits.py, tests/faults/all_options.py, tests/faults/sick.py,
     tests/faults/drift.py, tests/faults/inventories/faults-life]
  network: [roles/network*, roles/kube_proxy, roles/kube_router, roles/*dns*]
  nodes: [roles/node, roles/container_runtime, plugins/*/name_servers.py]
  procedures: [plugins/*/_lifecycle, plugins/*/_steps/drain.py, plugins/*/_steps/interruption.py, tests/faults/procedures.py]
  rotation: [roles/rotate_keys, playbooks/rotate_keys.yml, plugins/*/rotation*, plugins/*/key_facts.py, plugins/*/presented_keys.py]
  transaction: [plugins/*/_changes, plugins/*/_components, plugins/*/_run, plugins/*/_component.py, plugins/module_utils/_host, plugins/*/_packages]
  upgrade: [roles/upgrade, playbooks/upgrade_cluster.yml, plugins/*/upgrade*, plugins/*versions*]
  versions: [plugins/data/catalogue.yml]

# make proof runs these files, and between them the stages of the life test, which name the groups product and life.
proof: [test_defaults.py, test_update.py]

files:
  test_defaults.py:
    [product, docs/install.md, docs/production.md, docs/examples/demo.yml, tests/faults/internet.py, tests/faults/five_steps.py,
     tests/faults/test_closed_*, tests/faults/kube*bench*]
  test_update.py: [product, tests/faults/updates.py, tests/released/releases.py]

  test_applications.py: [addresses, edge, roles/kube_applications, roles/local_storage, plugins/*applications*, tests/faults/charts]
  test_awx_jobs.py:
    [keys, roles/awx_setup, plugins/*sealed*, plugins/*/_inputs, plugins/*/job_files.py, plugins/callback/answers.py, tests/faults/awx_jobs.py]
  test_status.py: [checks, playbooks, roles/status, roles/regular_run, plugins/*status*, plugins/*regular_run*, plugins/*/silent_hosts.py]
  test_changes.py: [transaction, control-plane, nodes, versions, plugins/*artifacts*]
  test_closed_tenants.py: [network, roles/quota, roles/grant_access, roles/etcd_restore, plugins/*quota*, plugins/*tenants*, plugins/*grant*, plugins/*/_access]
  test_closed_policies.py: [network, nodes, versions, plugins/*/pod_start*]
  test_closed_ingress.py: [roles/ingress_controller, roles/ingress_traefik, plugins/module_utils/_ingress, plugins/*/_safeguards/ingress.py, plugins/*/_api]
  test_closed_membership.py: [control-plane, nodes, keys, backups, roles/remove_node, roles/reset, plugins/*/_record, plugins/*/reset_keys.py]
  test_dead_ends.py: [etcd, backups, keys, rotation, checks, procedures, roles/remove_node, plugins/*backup*, plugins/*/lost_hosts.py]
  test_documentation.py: [playbooks, inventories, tests/docs, tools/cluster, tools/inventory, tools/kubeconfig]
  test_drills.py: [roles/drill, playbooks/*drill*, plugins/*drill*]
  test_edge.py: [edge, control-plane]
  test_edge_pair.py: [edge, addresses, keys, life, roles/maintain, roles/remove_node, roles/reset, tests/faults/inventories/faults-options]
  test_etcd_backup.py: [etcd, backups]
  test_etcd_members.py: [etcd, playbooks/replace*, plugins/*/_record]
  test_etcd_migration.py: [etcd, playbooks/*migrat*, tests/faults/v2_writer.py]
  test_etcd_restore.py: [etcd, backups, versions, playbooks/defragment*, playbooks/replace*]
  test_evidence.py: [roles/evidence, playbooks/collect_evidence.yml, plugins/*evidence*]
  test_examples.py: [plugins/*/units.py, plugins/*/files.py, tests/docs/plugin_examples.py]
  test_explain_node.py: [nodes, versions, roles/explain, playbooks/explain_node.yml, plugins/*/_explain, plugins/*/_steps/node_*]
  test_full_disks.py: [nodes, roles/etcd, roles/local_storage, plugins/*/etcd_reserve.py, plugins/*/volume_sizes.py, plugins/*/unit_metrics.py]
  test_habits.py: [hosts, hardening, network, tests/faults/habits.py]
  test_host_python.py: [plugins/modules, plugins/module_utils, roles/*/files]
  test_hosts_come_and_go.py:
    [procedures, etcd, roles/remove_node, roles/reset, playbooks/remove_node.yml, plugins/*removal*, plugins/*reset*, plugins/*/_record]
  test_ingress_controllers.py:
    [roles/ingress_*, roles/shared_addresses, plugins/*ingress*, plugins/*nginx*, plugins/*/_api, versions, tests/load,
     tests/faults/ingress_cases.py, tests/faults/nginx_corrections.py]
  test_installed_collection.py:
    [meta, playbooks/site.yml, roles/cluster, roles/*/meta, roles/*/tasks, tools/collection, docs/roles.md,
     plugins/*artifact*, plugins/*/mirror.py]
  test_killed_runs.py: [product]
  test_leaving_ingress_nginx.py: [edge, versions, roles/ingress_*, playbooks/*ingress.yml, plugins/*ingress*]
  test_log_shipping.py: [roles/log_shipping]
  # Its subjects reach from wrong inputs to restores.
  test_long_integration.py: [product, tests/integration]
  test_machine_1_kernel.py:
    [roles/log_shipping, roles/host, roles/local_storage, plugins/*/volume_sizes.py, plugins/*/project_quotas.py, tests/faults/quota_cases.py]
  test_machine_2_maintenance.py:
    [procedures, roles/maintain, playbooks/maintain_hosts.yml, plugins/*maintenance*, plugins/*/updates.py, plugins/*/packages*, plugins/*/_packages]
  test_machine_3_hardening.py: [hardening, roles/host]
  test_monitoring.py: [versions, roles/*monitoring, roles/kube_metrics, roles/*rules.yml.j2, plugins/*monitoring*, plugins/*metrics*, plugins/data/alerts]
  test_new_component.py: [transaction, playbooks/site.yml, roles/cluster, plugins/data/component.schema.json, tests/unit/greeter.py]
  test_old_controller.py: [playbooks, plugins/lookup/_require_versions.py, Makefile, .python-version]
  test_old_etcd.py: [plugins/*etcd*, tests/integration/etcd]
  test_own_network.py: [network, nodes, checks, plugins/*kube_proxy*]
  test_production_days.py: [control-plane, nodes, network, keys, checks, roles/etcd]
  test_rotation.py: [keys, rotation, procedures, control-plane, backups, roles/etcd, roles/node]
  test_running_cluster.py: [transaction, control-plane, nodes, etcd, keys, versions]
  test_single_host.py: [hosts, keys, backups, plugins/*artifacts*]
  test_slow_disk.py: [etcd, checks]
  test_stored_samples.py: [etcd, keys, transaction, plugins/*/_record, plugins/*/formats.py, tools/stored-samples, tools/api_samples.py]
  test_surroundings.py: [transaction, nodes, network, checks, plugins/*/_explain, plugins/*/_api, plugins/*/_procedures, tests/faults/surroundings.py]
  test_three_hosts.py:
    [addresses, procedures, roles/api_proxy, roles/ingress_traefik, roles/kube_proxy, tests/faults/sick.py, tests/faults/limits.py]
  test_twin.py: [backups, roles/twin, roles/compare_clusters, playbooks/*twin.yml, playbooks/compare_clusters.yml, plugins/*twin*]
  test_unusual_hosts.py:
    [transaction, hosts, nodes, network, checks, etcd, backups, roles/kube_metrics, roles/local_storage, plugins/*artifacts*,
     plugins/*/network_trial.py, tests/faults/elsewhere.py, tests/faults/surroundings.py]
  test_update_every_option.py: [product, tests/faults/updates.py, tests/released/releases.py]
  test_update_from_older.py: [transaction, etcd, keys, plugins/data/renamed.yml, plugins/*/_record, tests/faults/updates.py]
  test_upgrade.py: [upgrade, procedures, control-plane, nodes, versions]
  test_upgrade_single_host.py: [upgrade, procedures, control-plane, nodes, versions]
  test_virtual_machine.py: [product, docs/sizing.md, tests/faults/five_steps.py, tests/faults/manifests/limited.yml]
  test_volumes.py:
    [backups, procedures, roles/local_volumes, roles/local_storage, roles/twin, playbooks/*volume*, plugins/*volume*, plugins/*twin*,
     tests/faults/database.py, tests/faults/manifests]
  test_trial.py: [extensions, docs/molecule.md]
  test_year.py:
    [playbooks/site.yml, roles/cluster, roles/shut_down, plugins/*shutdown*, roles/ingress_traefik, plugins/module_utils/_ingress,
     plugins/*/certificate_metrics.py, docs/recipes.md, tests/faults/acme.py]
  test_worst_days.py: [transaction, etcd, keys]
