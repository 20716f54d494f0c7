---
# The objects in AWX, as data. The names of variables and keys are those of infra.aap_configuration and of the modules in
# awx.awx. To change a list, set the variable yourself, which replaces the whole list.

controller_execution_environments:
  - name: "{{ awx_setup_name }}"
    organization: "{{ awx_setup_organization }}"
    image: "{{ awx_setup_execution_environment }}"
    credential: "{{ awx_setup_credentials | selectattr('credential_type', 'equalto', 'Container Registry') | map(attribute='name') | first | default(omit) }}"

# AWX sets the values of injectors when a job starts.
controller_credential_types:
  - name: Plainkube sealed state
    description: The passphrase of a cluster's sealed state, without which no job can change the cluster
    kind: cloud
    inputs:
      fields:
        - {id: passphrase, type: string, label: Passphrase, secret: true}
        - {id: former_passphrase, type: string, label: Former passphrase, secret: true}
      required: [passphrase]
    injectors:
      extra_vars:
        plainkube_state_passphrase: !unsafe "{{ passphrase }}"
        plainkube_state_former_passphrase: !unsafe "{{ former_passphrase }}"
  - name: Plainkube backup repository
    description: The repository for backups of etcd
    kind: cloud
    inputs:
      fields:
        - {id: repository, type: string, label: Repository}
        - {id: password, type: string, label: Password, secret: true}
        - {id: environment, type: string, label: "Environment variables, as NAME: value", secret: true, multiline: true}
      required: [repository, password]
    injectors:
      extra_vars:
        plainkube_backup_repository: !unsafe "{{ repository }}"
        plainkube_backup_password: !unsafe "{{ password }}"
        plainkube_backup_environment: !unsafe "{{ environment }}"
  - name: Plainkube kubeconfig
    description: Access to the API for audits, quotas and guard rails, instead of the admin kubeconfig
    kind: cloud
    inputs:
      fields:
        - {id: kubeconfig, type: string, label: Kubeconfig, secret: true, multiline: true}
      required: [kubeconfig]
    injectors:
      file:
        template: !unsafe "{{ kubeconfig }}"
      extra_vars:
        workload_audit_kubeconfig: !unsafe "{{ tower.filename }}"
        guard_rails_kubeconfig: !unsafe "{{ tower.filename }}"
        ingress_audit_kubeconfig: !unsafe "{{ tower.filename }}"
        quota_kubeconfig: !unsafe "{{ tower.filename }}"
  - name: Plainkube cluster to compare with
    description: Access to the API of another cluster, for comparisons
    kind: cloud
    inputs:
      fields:
        - {id: kubeconfig, type: string, label: Kubeconfig, secret: true, multiline: true}
      required: [kubeconfig]
    injectors:
      file:
        template: !unsafe "{{ kubeconfig }}"
      extra_vars:
        compare_clusters_other_kubeconfig: !unsafe "{{ tower.filename }}"

controller_credentials: "{{ awx_setup_credentials | map('combine', {'organization': awx_setup_organization}) }}"

# The project and the inventory are only updated after an approval. A change is planned in a second pair, with which no job changes anything.
controller_projects:
  - &project
    name: "{{ awx_setup_name }}"
    organization: "{{ awx_setup_organization }}"
    scm_type: git
    scm_url: "{{ awx_setup_project_url }}"
    scm_branch: "{{ awx_setup_project_branch }}"
    credential: "{{ awx_setup_credentials | selectattr('credential_type', 'equalto', 'Source Control') | map(attribute='name') | first | default(omit) }}"
  - &proposed_project {<<: *project, name: &proposed "{{ awx_setup_name }}: proposed"}

controller_inventories:
  - name: "{{ awx_setup_name }}"
    organization: "{{ awx_setup_organization }}"
  - &proposed_inventory {name: *proposed, organization: "{{ awx_setup_organization }}"}

controller_inventory_sources:
  - &source
    name: "{{ awx_setup_name }}: inventory"
    organization: "{{ awx_setup_organization }}"
    inventory: "{{ awx_setup_name }}"
    source: scm
    source_project: "{{ awx_setup_name }}"
    source_path: "{{ awx_setup_inventory_path }}"
    overwrite: true
    overwrite_vars: true
  - &proposed_source {<<: *source, name: "{{ awx_setup_name }}: proposed inventory", inventory: *proposed, source_project: *proposed}

# Common settings of all templates.
__awx_setup_common: &common
  organization: "{{ awx_setup_organization }}"
  project: "{{ awx_setup_name }}"
  inventory: "{{ awx_setup_name }}"
  execution_environment: "{{ awx_setup_name }}"
  credentials: "{{ awx_setup_credentials | rejectattr('credential_type', 'in', ['Source Control', 'Container Registry']) | map(attribute='name') or omit }}"
  # Job slicing would give each slice only some hosts, but a playbook needs all members of etcd.
  job_slice_count: 1
  allow_simultaneous: false

# Settings of the cluster are in the inventory. Surveys do not ask for them, because the next job would revert them. They ask for what
# somebody sets for one run.
controller_templates:
  - <<: *common
    name: "{{ awx_setup_name }}: check"
    description: Show what the template site would change
    playbook: "{{ awx_setup_playbooks }}/site.yml"
    ask_limit_on_launch: true
    job_type: check
    diff_mode: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'plainkube_fail_on_drift') }}"
  - &plan
    <<: *common
    name: "{{ awx_setup_name }}: plan a change"
    description: Part of the workflow that changes the cluster. Show what the newest commit would change
    project: *proposed
    inventory: *proposed
    playbook: "{{ awx_setup_playbooks }}/site.yml"
    job_type: check
    diff_mode: true
  - &confirm
    <<: *common
    name: "{{ awx_setup_name }}: confirm the revision"
    description: Part of the workflow that changes the cluster. Fail if somebody has pushed since the plan
    project: *proposed
    inventory: *proposed
    playbook: "{{ awx_setup_playbooks }}/describe_cluster.yml"
  - <<: *common
    name: "{{ awx_setup_name }}: site"
    description: Create the cluster, apply changes of the inventory, renew certificates
    playbook: "{{ awx_setup_playbooks }}/site.yml"
    ask_job_type_on_launch: true
    ask_limit_on_launch: true
    diff_mode: true
  - <<: *common
    name: "{{ awx_setup_name }}: status"
    description: Show the state of the cluster on one screen, also with hosts down
    playbook: "{{ awx_setup_playbooks }}/status.yml"
    allow_simultaneous: true
  - <<: *common
    name: "{{ awx_setup_name }}: verify"
    description: Check the health of every part of the cluster
    playbook: "{{ awx_setup_playbooks }}/verify_cluster.yml"
    ask_limit_on_launch: true
  - <<: *common
    name: "{{ awx_setup_name }}: describe"
    description: Show hosts, versions and firewall ports
    playbook: "{{ awx_setup_playbooks }}/describe_cluster.yml"
  - <<: *common
    name: "{{ awx_setup_name }}: upgrade"
    description: Upgrade Kubernetes without approvals, or take the control plane back
    playbook: "{{ awx_setup_playbooks }}/upgrade_cluster.yml"
    ask_job_type_on_launch: true
    ask_limit_on_launch: true
    survey_enabled: true
    survey_spec: >-
      {{ lookup('plainkube.cluster.survey', 'plainkube_kubernetes_version', 'upgrade_stop_after', 'upgrade_roll_back',
      'upgrade_ignore_removed_apis', 'upgrade_batch_size', 'plainkube_accept_risks') }}
  - <<: *common
    name: "{{ awx_setup_name }}: plan an upgrade"
    description: Part of the workflow that upgrades Kubernetes, which asks for the version
    playbook: "{{ awx_setup_playbooks }}/upgrade_cluster.yml"
    job_type: check
  - <<: *common
    name: "{{ awx_setup_name }}: upgrade the control plane"
    description: Part of the workflow that upgrades Kubernetes, which asks for the version
    playbook: "{{ awx_setup_playbooks }}/upgrade_cluster.yml"
    extra_vars: {upgrade_stop_after: soak}
  - <<: *common
    name: "{{ awx_setup_name }}: upgrade the canary"
    description: Part of the workflow that upgrades Kubernetes, which asks for the version
    playbook: "{{ awx_setup_playbooks }}/upgrade_cluster.yml"
    extra_vars: {upgrade_stop_after: canary}
  - <<: *common
    name: "{{ awx_setup_name }}: upgrade the nodes"
    description: Part of the workflow that upgrades Kubernetes, which asks for the version
    playbook: "{{ awx_setup_playbooks }}/upgrade_cluster.yml"
  - <<: *common
    name: "{{ awx_setup_name }}: remove a host"
    description: Drain a host, remove it from the cluster, and update the others
    playbook: "{{ awx_setup_playbooks }}/remove_node.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: >-
      {{ lookup('plainkube.cluster.survey', 'remove_node_host', 'remove_node_confirm', 'remove_node_lost', 'plainkube_accept_risks',
      'local_volumes_discard', required=['remove_node_host']) }}
  - <<: *common
    name: "{{ awx_setup_name }}: maintain hosts"
    description: Install updates and reboot, one host at a time
    playbook: "{{ awx_setup_playbooks }}/maintain_hosts.yml"
    ask_job_type_on_launch: true
    ask_limit_on_launch: true
    survey_enabled: true
    survey_spec: >-
      {{ lookup('plainkube.cluster.survey', 'maintain_reboot', 'plainkube_accept_risks') }}
  - <<: *common
    name: "{{ awx_setup_name }}: run a drill"
    description: Inject a fault that the hosts roll back by themselves, and check a hypothesis
    playbook: "{{ awx_setup_playbooks }}/run_drill.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: >-
      {{ lookup('plainkube.cluster.survey', 'drill_name', 'drill_confirm', 'drill_target', 'drill_seconds', required=['drill_name']) }}
  - <<: *common
    name: "{{ awx_setup_name }}: harden hosts"
    description: Apply the CIS controls to the operating system, and show the exceptions
    playbook: "{{ awx_setup_playbooks }}/harden_hosts.yml"
    ask_job_type_on_launch: true
    ask_limit_on_launch: true
    diff_mode: true
  - <<: *common
    name: "{{ awx_setup_name }}: rotate keys"
    description: Replace the CAs and keys, or go on with a rotation, or take it back
    playbook: "{{ awx_setup_playbooks }}/rotate_keys.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: >-
      {{ lookup('plainkube.cluster.survey', 'rotate_keys_confirm', 'rotate_keys_only', 'rotate_keys_stop_after', 'rotate_keys_roll_back',
      'rotate_keys_accept_dependents', 'rotate_keys_lost', 'rotate_keys_lost_hosts', 'rotate_keys_minimum_age_hours') }}
  - <<: *common
    name: "{{ awx_setup_name }}: back up etcd"
    description: Back up etcd now
    playbook: "{{ awx_setup_playbooks }}/backup_etcd.yml"
  - <<: *common
    name: "{{ awx_setup_name }}: back up volumes"
    description: Back up local volumes now
    playbook: "{{ awx_setup_playbooks }}/backup_volumes.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'local_volumes_claims', 'local_volumes_new_repository') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: restore a volume"
    description: Restore a local volume from its backup, and keep the former files
    playbook: "{{ awx_setup_playbooks }}/restore_volume.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: >-
      {{ lookup('plainkube.cluster.survey', 'local_volumes_claims', 'local_volumes_snapshot', 'local_volumes_to', 'local_volumes_confirm',
      'local_volumes_former_hosts', required=['local_volumes_claims']) }}
  - <<: *common
    name: "{{ awx_setup_name }}: move a volume"
    description: Move a local volume to another node, or all volumes away from one
    playbook: "{{ awx_setup_playbooks }}/move_volume.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'local_volumes_claims', 'local_volumes_to', 'local_volumes_hosts') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: defragment etcd"
    description: Free unused space in etcd's database files
    playbook: "{{ awx_setup_playbooks }}/defragment_etcd.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec:
      name: ""
      description: ""
      spec:
        - question_name: Unused part of a database file from which it is defragmented
          question_description: For example 0.1. By default, 0.45.
          variable: defragment_min_fragmentation
          type: float
          required: false
          default: ""
  - <<: *common
    name: "{{ awx_setup_name }}: replace an etcd member"
    description: Rebuild an etcd member that has lost its data
    playbook: "{{ awx_setup_playbooks }}/replace_etcd_member.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'etcd_replace_member', 'etcd_replace_confirm', required=['etcd_replace_member']) }}"
  - <<: *common
    name: "{{ awx_setup_name }}: check a restore of etcd"
    description: Part of the workflow that restores etcd, which asks what to restore
    playbook: "{{ awx_setup_playbooks }}/restore_etcd.yml"
    job_type: check
  - <<: *common
    name: "{{ awx_setup_name }}: restore etcd"
    description: Part of the workflow that restores etcd, which asks what to restore
    playbook: "{{ awx_setup_playbooks }}/restore_etcd.yml"
  - <<: *common
    name: "{{ awx_setup_name }}: refresh the twin"
    description: Copy the objects of another cluster from its newest backup. Only for the inventory of a twin
    playbook: "{{ awx_setup_playbooks }}/refresh_twin.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'twin_snapshot') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: activate the twin"
    description: Start the workloads that the twin has held
    playbook: "{{ awx_setup_playbooks }}/activate_twin.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'twin_confirm', 'twin_accept_incomplete', 'plainkube_accept_risks', 'local_volumes_discard') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: compare clusters"
    description: Name the differences to the cluster of the credential for comparisons
    playbook: "{{ awx_setup_playbooks }}/compare_clusters.yml"
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'compare_clusters_strict') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: apply quotas"
    description: Apply the quotas of tenants
    playbook: "{{ awx_setup_playbooks }}/apply_quotas.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'quota_on_shrink', 'quota_force', 'quota_delete_namespaces') }}"
  # It cannot issue a grant: the kubeconfig would be lost with the job.
  - <<: *common
    name: "{{ awx_setup_name }}: list or end grants"
    description: List the kubeconfigs that were issued to people, and end them
    playbook: "{{ awx_setup_playbooks }}/grant_access.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'grant_access_end') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: apply guard rails"
    description: Apply the audit's rules as admission policies
    playbook: "{{ awx_setup_playbooks }}/apply_guard_rails.yml"
    ask_job_type_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'guard_rails_state', 'guard_rails_force') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: audit workloads"
    description: Find workloads that break the audit's rules
    playbook: "{{ awx_setup_playbooks }}/audit_workloads.yml"
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'workload_audit_fail_on', 'workload_audit_namespaces', 'workload_audit_exclude_namespaces') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: audit Ingresses"
    description: Find problems of Ingresses, and what a migration to another controller changes
    playbook: "{{ awx_setup_playbooks }}/audit_ingress.yml"
    survey_enabled: true
    survey_spec: >-
      {{ lookup('plainkube.cluster.survey', 'ingress_audit_fail_on', 'ingress_audit_namespaces', 'ingress_audit_destination', 'ingress_audit_compare',
      'ingress_audit_configured_options') }}
  - <<: *common
    name: "{{ awx_setup_name }}: list certificates"
    description: List all certificates, and fail if one expires soon
    playbook: "{{ awx_setup_playbooks }}/list_certificates.yml"
    ask_limit_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'certificate_list_minimum_days') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: collect evidence"
    description: Show the worst findings, and write logs, configuration and state to an archive
    playbook: "{{ awx_setup_playbooks }}/collect_evidence.yml"
    ask_limit_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'evidence_folder', 'evidence_hours', 'evidence_application_logs') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: explain a host"
    description: List what is on a host, and what it is for
    playbook: "{{ awx_setup_playbooks }}/explain_host.yml"
    ask_limit_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'explain_only_host') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: explain a node"
    description: Say why a node is NotReady, or was last time
    playbook: "{{ awx_setup_playbooks }}/explain_node.yml"
    ask_limit_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'explain_only_host') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: explain a Service"
    description: Trace the path of packets to a Service
    playbook: "{{ awx_setup_playbooks }}/explain_service.yml"
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'explain_service', 'explain_only_host', required=['explain_service']) }}"
  - <<: *common
    name: "{{ awx_setup_name }}: shut down"
    description: Back the cluster up, stop its pods, and power its hosts off
    playbook: "{{ awx_setup_playbooks }}/shut_down_cluster.yml"
    ask_job_type_on_launch: true
    ask_limit_on_launch: true
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'shut_down_confirm', 'shut_down_backup') }}"
  - <<: *common
    name: "{{ awx_setup_name }}: reset"
    description: Remove the cluster from its hosts
    playbook: "{{ awx_setup_playbooks }}/reset.yml"
    ask_job_type_on_launch: true
    ask_limit_on_launch: true
    survey_enabled: true
    survey_spec: >-
      {{ lookup('plainkube.cluster.survey', 'reset_confirm', 'reset_remove_state', 'reset_remove_snapshots', 'reset_unverified_hosts') }}

# What the workflow that changes the cluster needs. The role adds it to lists that users have replaced.
__awx_setup_for_plans:
  projects: [*proposed_project]
  inventories: [*proposed_inventory]
  sources: [*proposed_source]
  templates: [*plan, *confirm]

# The role's own default is a file on the controller, which a job does not have.
__awx_setup_backup_questions:
  - question_name: Where the backup is
    question_description: >-
      repository: a backup in the backup repository or, if the cluster has none, a local snapshot of the etcd hosts. member: the data of the etcd host
      that you name below. hosts: a file on each etcd host. kept: the data that an earlier restore replaced. controller: a file that is mounted into jobs.
    variable: etcd_restore_from
    type: multiplechoice
    choices: "repository\nmember\nhosts\nkept\ncontroller"
    required: false
    default: repository
  - question_name: ID or time of the backup
    question_description: If empty, the newest backup. With hosts or controller, the path of the file. With kept, the token of the earlier restore.
    variable: etcd_restore_snapshot
    type: text
    required: false
    default: ""

controller_workflows:
  - name: "{{ awx_setup_name }}: change the cluster"
    description: Show what the newest commit would change, and apply it after an approval
    organization: "{{ awx_setup_organization }}"
    allow_simultaneous: false
    survey_enabled: true
    # Later runs keep these versions, unless the inventory sets others.
    survey_spec: >-
      {{ lookup('plainkube.cluster.survey', 'plainkube_kubernetes_version', 'etcd_version', 'etcd_allow_downgrade', 'etcd_backup_new_repository',
      'plainkube_accept_risks') }}
    simplified_workflow_nodes:
      - {identifier: fetch, unified_job_template: "{{ awx_setup_name }}: proposed", success_nodes: [inventory]}
      - {identifier: inventory, unified_job_template: "{{ awx_setup_name }}: proposed inventory", success_nodes: [check]}
      - {identifier: check, unified_job_template: "{{ awx_setup_name }}: plan a change", success_nodes: [approve]}
      - identifier: approve
        approval_node: {name: "{{ awx_setup_name }}: approve the change", description: Read the plan first}
        success_nodes: [fetch_again]
      # AWX can only update a project to the head of its branch, which must still be what was approved.
      - {identifier: fetch_again, unified_job_template: "{{ awx_setup_name }}: proposed", success_nodes: [confirm]}
      - {identifier: confirm, unified_job_template: "{{ awx_setup_name }}: confirm the revision", success_nodes: [accept]}
      - {identifier: accept, unified_job_template: "{{ awx_setup_name }}", success_nodes: [accept_inventory]}
      - {identifier: accept_inventory, unified_job_template: "{{ awx_setup_name }}: inventory", success_nodes: [site]}
      - {identifier: site, unified_job_template: "{{ awx_setup_name }}: site", success_nodes: [verify]}
      - {identifier: verify, unified_job_template: "{{ awx_setup_name }}: verify"}
  - name: "{{ awx_setup_name }}: upgrade Kubernetes"
    description: Show the plan of an upgrade, and run its stages with approvals between them
    organization: "{{ awx_setup_organization }}"
    allow_simultaneous: false
    survey_enabled: true
    survey_spec: >-
      {{ lookup('plainkube.cluster.survey', 'plainkube_kubernetes_version', 'upgrade_batch_size', 'upgrade_ignore_removed_apis',
      'plainkube_accept_risks', required=['plainkube_kubernetes_version']) }}
    simplified_workflow_nodes:
      - {identifier: plan, unified_job_template: "{{ awx_setup_name }}: plan an upgrade", success_nodes: [approve]}
      - identifier: approve
        approval_node: {name: "{{ awx_setup_name }}: approve the upgrade", description: Read the plan first}
        success_nodes: [control_plane]
      - {identifier: control_plane, unified_job_template: "{{ awx_setup_name }}: upgrade the control plane", success_nodes: [finalize]}
      - identifier: finalize
        approval_node: {name: "{{ awx_setup_name }}: approve the canary", description: After this the control plane cannot go back}
        success_nodes: [canary]
      - {identifier: canary, unified_job_template: "{{ awx_setup_name }}: upgrade the canary", success_nodes: [others]}
      - identifier: others
        approval_node: {name: "{{ awx_setup_name }}: approve the other nodes", description: Check the workloads on the canary first}
        success_nodes: [nodes]
      - {identifier: nodes, unified_job_template: "{{ awx_setup_name }}: upgrade the nodes"}
  - name: "{{ awx_setup_name }}: restore etcd from a backup"
    description: Show what the restore would do, and do it after an approval
    organization: "{{ awx_setup_organization }}"
    allow_simultaneous: false
    survey_enabled: true
    survey_spec:
      name: ""
      description: ""
      spec: >-
        {{ lookup('plainkube.cluster.survey', 'etcd_restore_confirm', required=['etcd_restore_confirm']).spec + __awx_setup_backup_questions
        + lookup('plainkube.cluster.survey', 'etcd_restore_from_member', 'etcd_restore_cluster_id', 'etcd_restore_undo', 'etcd_restore_lost_nodes').spec
        + lookup('plainkube.cluster.survey', 'etcd_restore_again').spec }}
    simplified_workflow_nodes:
      - {identifier: check, unified_job_template: "{{ awx_setup_name }}: check a restore of etcd", success_nodes: [approve]}
      - identifier: approve
        approval_node: {name: "{{ awx_setup_name }}: approve the restore", description: Everything written since the backup will be lost}
        success_nodes: [restore]
      - {identifier: restore, unified_job_template: "{{ awx_setup_name }}: restore etcd"}

# AWX only accepts the answers of a schedule that its template asks for, and users may have replaced the template.
__awx_setup_check: "{{ controller_templates | selectattr('name', 'equalto', awx_setup_name ~ ': check') | first | default({}) }}"

# Times are UTC.
controller_schedules:
  - name: "{{ awx_setup_name }}: health, daily"
    unified_job_template: "{{ awx_setup_name }}: verify"
    rrule: DTSTART:20260101T040000Z RRULE:FREQ=DAILY;INTERVAL=1
  - name: "{{ awx_setup_name }}: drift, daily"
    unified_job_template: "{{ awx_setup_name }}: check"
    extra_data: "{{ {'plainkube_fail_on_drift': 'true'} if 'plainkube_fail_on_drift' in __awx_setup_check.survey_spec | default('') | string else omit }}"
    rrule: DTSTART:20260101T043000Z RRULE:FREQ=DAILY;INTERVAL=1
  - name: "{{ awx_setup_name }}: backups work, daily"
    unified_job_template: "{{ awx_setup_name }}: back up etcd"
    rrule: DTSTART:20260101T050000Z RRULE:FREQ=DAILY;INTERVAL=1
  - name: "{{ awx_setup_name }}: certificates, weekly"
    unified_job_template: "{{ awx_setup_name }}: site"
    rrule: DTSTART:20260101T053000Z RRULE:FREQ=WEEKLY;INTERVAL=1;BYDAY=TU
  - name: "{{ awx_setup_name }}: expiry of certificates, daily"
    unified_job_template: "{{ awx_setup_name }}: list certificates"
    rrule: DTSTART:20260101T063000Z RRULE:FREQ=DAILY;INTERVAL=1
  - name: "{{ awx_setup_name }}: audit, weekly"
    unified_job_template: "{{ awx_setup_name }}: audit workloads"
    rrule: DTSTART:20260101T060000Z RRULE:FREQ=WEEKLY;INTERVAL=1;BYDAY=MO
  # Half an hour after the other cluster's hourly backup.
  - name: "{{ awx_setup_name }}: refresh of the twin, hourly"
    unified_job_template: "{{ awx_setup_name }}: refresh the twin"
    rrule: DTSTART:20260101T003000Z RRULE:FREQ=HOURLY;INTERVAL=1
    enabled: "{{ awx_setup_is_twin | bool }}"
