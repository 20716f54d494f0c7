---
# An entry of the data holds the options of its module. They are passed as module_defaults, which accept a whole mapping.
- name: Load the data
  ansible.builtin.import_tasks: data.yml

# The modules fail if an object that they refer to does not exist yet.
- name: Stop here in check mode
  ansible.builtin.meta: end_role
  when: ansible_check_mode

# Their names are unique in the whole of AWX, and the module would move one into this organization.
- name: Check that no other organization has an execution environment of this name
  ansible.builtin.assert:
    that: __awx_setup_owners | difference([__awx_setup_entry.organization | default('')]) | length == 0
    fail_msg: "{{ __awx_setup_entry.name }} belongs to another organization. Nothing was changed. Choose another awx_setup_name."
    quiet: true
  vars:
    __awx_setup_owners: >-
      {{ query('awx.awx.controller_api', 'execution_environments', query_params={'name': __awx_setup_entry.name})
      | map(attribute='summary_fields.organization.name', default='') | select }}
  loop: "{{ controller_execution_environments | selectattr('organization', 'defined') }}"
  loop_control: &entry {loop_var: __awx_setup_entry, label: "{{ __awx_setup_entry.name }}"}

- name: Create the credential types
  awx.awx.credential_type:
  module_defaults: {awx.awx.credential_type: "{{ __awx_setup_entry }}"}
  loop: "{{ controller_credential_types }}"
  loop_control: *entry

# A credential that belongs to a user is not found in the organization. It would be created again, and its name would become ambiguous.
- name: Look for existing credentials, also those that belong to a user
  ansible.builtin.set_fact:
    __awx_setup_existing: "{{ __awx_setup_own_credentials | map(attribute='name') }}"
    __awx_setup_personal: >-
      {{ query('awx.awx.controller_api', 'credentials', query_params={'organization__isnull': 'true'}, return_all=true, max_objects=100000) }}
  no_log: true

# Any user can create a credential with one of these names, and must not get its secret.
- name: Create or update the credentials
  awx.awx.credential:
    update_secrets: "{{ awx_setup_update_secrets }}"
  module_defaults: {awx.awx.credential: "{{ __awx_setup_entry }}"}
  loop: "{{ controller_credentials }}"
  loop_control: *entry
  when: __awx_setup_entry.name not in __awx_setup_of_users
  no_log: true

- name: Look up the IDs of the credentials
  ansible.builtin.set_fact:
    __awx_setup_credentials: "{{ __awx_setup_personal + __awx_setup_own_credentials }}"
  no_log: true

- name: Create the execution environment
  awx.awx.execution_environment:
  module_defaults: {awx.awx.execution_environment: "{{ __awx_setup_entry | plainkube.cluster._compute('awx_ids', __awx_setup_credentials) }}"}
  loop: "{{ controller_execution_environments }}"
  loop_control: *entry

- name: Create the projects
  awx.awx.project:
  module_defaults: {awx.awx.project: "{{ __awx_setup_entry | plainkube.cluster._compute('awx_ids', __awx_setup_credentials) }}"}
  loop: "{{ __awx_setup_projects }}"
  loop_control: *entry
  register: __awx_setup_created_projects

- name: Update the projects without an approval, as asked
  awx.awx.project_update:
    name: "{{ __awx_setup_entry.name }}"
    organization: "{{ __awx_setup_entry.organization | default(omit) }}"
  loop: "{{ __awx_setup_projects }}"
  loop_control: *entry
  when: awx_setup_update_project | bool

- name: Check that the projects have the playbooks of all templates
  ansible.builtin.assert:
    that: __awx_setup_missing | length == 0
    fail_msg: >-
      The project {{ __awx_setup_result.__awx_setup_entry.name }} does not have {{ __awx_setup_missing | sort | join(', ') }} yet. Push them, approve that
      commit in the workflow "change the cluster", and run this again. To use it without an approval, set awx_setup_update_project to true.
    quiet: true
  vars:
    __awx_setup_missing: >-
      {{ __awx_setup_templates | selectattr('project', 'equalto', __awx_setup_result.__awx_setup_entry.name) | map(attribute='playbook')
      | difference(query('awx.awx.controller_api', 'projects/%s/playbooks' % __awx_setup_result.id) | flatten) }}
  loop: "{{ __awx_setup_created_projects.results }}"
  loop_control: &result {loop_var: __awx_setup_result, label: "{{ __awx_setup_result.__awx_setup_entry.name }}"}

- name: Create the inventories
  awx.awx.inventory:
  module_defaults: {awx.awx.inventory: "{{ __awx_setup_entry }}"}
  loop: "{{ __awx_setup_inventories }}"
  loop_control: *entry

- name: Create the sources of the inventories
  awx.awx.inventory_source:
  module_defaults: {awx.awx.inventory_source: "{{ __awx_setup_entry }}"}
  loop: "{{ __awx_setup_sources }}"
  loop_control: *entry
  register: __awx_setup_created_sources

- name: Import the inventories that are new, changed or failed, from awx_setup_inventory_path
  awx.awx.inventory_source_update:
    name: "{{ __awx_setup_result.__awx_setup_entry.name }}"
    inventory: "{{ __awx_setup_result.__awx_setup_entry.inventory }}"
    organization: "{{ __awx_setup_result.__awx_setup_entry.organization | default(omit) }}"
    wait: true
    timeout: 900
  loop: "{{ __awx_setup_created_sources.results }}"
  loop_control: *result
  when: >-
    __awx_setup_result is changed or __awx_setup_created_projects is changed or awx_setup_update_project | bool
    or lookup('awx.awx.controller_api', 'inventory_sources/%s' % __awx_setup_result.id).status != 'successful'

- name: Check that the inventories have hosts
  ansible.builtin.assert:
    that: query('awx.awx.controller_api', 'inventory_sources/%s/hosts' % __awx_setup_result.id) | length > 0
    fail_msg: "{{ __awx_setup_result.__awx_setup_entry.name }} has imported no host. Correct awx_setup_inventory_path, and run this again."
    quiet: true
  loop: "{{ __awx_setup_created_sources.results }}"
  loop_control: *result

- name: Create the job templates
  awx.awx.job_template:
  module_defaults:
    awx.awx.job_template: "{{ __awx_setup_entry | plainkube.cluster._compute('awx_ids', __awx_setup_credentials, __awx_setup_own_inventories) }}"
  loop: "{{ __awx_setup_templates }}"
  loop_control: *entry

- name: Create the workflows
  awx.awx.workflow_job_template:
  module_defaults:
    awx.awx.workflow_job_template: "{{ dict(__awx_setup_entry | dictsort | rejectattr('0', 'equalto', 'simplified_workflow_nodes')) }}"
  loop: "{{ controller_workflows }}"
  loop_control: *entry

# Your own steps and schedules may also start templates of other organizations.
- name: List what steps and schedules can start in this organization
  ansible.builtin.set_fact:
    __awx_setup_names: >-
      {{ query('awx.awx.controller_api', 'unified_job_templates', query_params=__awx_setup_ours, return_all=true, max_objects=100000)
      | map(attribute='name') }}

- name: Create the steps of the workflows
  awx.awx.workflow_job_template_node:
    workflow: "{{ __awx_setup_step.0.name }}"
    organization: "{{ __awx_setup_step.0.organization | default(omit) }}"
    identifier: "{{ __awx_setup_step.1.identifier }}"
    unified_job_template: "{{ __awx_setup_step.1.unified_job_template | default(omit) }}"
    lookup_organization: "{{ awx_setup_organization if __awx_setup_step.1.unified_job_template | default('') in __awx_setup_names else omit }}"
    approval_node: "{{ __awx_setup_step.1.approval_node | default(omit) }}"
  loop: "{{ controller_workflows | subelements('simplified_workflow_nodes') }}"
  loop_control: &step {loop_var: __awx_setup_step, label: "{{ __awx_setup_step.0.name }}, {{ __awx_setup_step.1.identifier }}"}

# A step can only be connected to one that exists.
- name: Connect the steps of the workflows
  awx.awx.workflow_job_template_node:
    workflow: "{{ __awx_setup_step.0.name }}"
    organization: "{{ __awx_setup_step.0.organization | default(omit) }}"
    identifier: "{{ __awx_setup_step.1.identifier }}"
    success_nodes: "{{ __awx_setup_step.1.success_nodes }}"
  loop: "{{ controller_workflows | subelements('simplified_workflow_nodes') | selectattr('1.success_nodes', 'defined') }}"
  loop_control: *step

- name: Create the schedules
  awx.awx.schedule:
    organization: "{{ awx_setup_organization if __awx_setup_entry.unified_job_template | default('') in __awx_setup_names else omit }}"
  module_defaults: {awx.awx.schedule: "{{ __awx_setup_entry }}"}
  loop: "{{ controller_schedules }}"
  loop_control: *entry

- name: Name the credentials that have kept their secrets
  ansible.builtin.debug:
    msg: "These credentials have kept their secrets: {{ __awx_setup_kept | sort | join(', ') }}. To replace them, set awx_setup_update_secrets to true."
  vars:
    __awx_setup_kept: "{{ controller_credentials | selectattr('inputs', 'defined') | map(attribute='name') | intersect(__awx_setup_existing) }}"
  when: __awx_setup_kept | length > 0 and not awx_setup_update_secrets | bool

- name: Name the credentials that belong to a user
  ansible.builtin.debug:
    msg: "These credentials belong to a user, and are used as they are: {{ __awx_setup_of_users | sort | join(', ') }}. Check their owners in AWX."
  when: __awx_setup_of_users | length > 0
