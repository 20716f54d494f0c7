---
# An entry of the data holds the options of its module. They are passed as module_defaults, which accept a whole mapping.
- name: Load the data
  ansible.builtin.import_tasks: data.yml

# The modules fail if an object that they refer to does not exist yet.
- name: Stop here in check mode
  ansible.builtin.meta: end_role
  when: ansible_check_mode

- name: Create the credential types
  awx.awx.credential_type:
  module_defaults: {awx.awx.credential_type: "{{ __awx_setup_entry }}"}
  loop: "{{ controller_credential_types }}"
  loop_control: &entry {loop_var: __awx_setup_entry, label: "{{ __awx_setup_entry.name }}"}

# A credential that belongs to a user is not found in the organization. It would be created again, and its name would become ambiguous.
- name: Look for credentials that belong to a user
  ansible.builtin.set_fact:
    __awx_setup_personal: >-
      {{ query('awx.awx.controller_api', 'credentials', query_params={'organization__isnull': 'true'}, return_all=true, max_objects=100000)
      | map(attribute='name') }}

- name: Create missing credentials
  awx.awx.credential:
    update_secrets: false
  module_defaults:
    awx.awx.credential: >-
      {{ dict(__awx_setup_entry | dictsort | rejectattr('0', 'equalto', 'organization'))
      if __awx_setup_entry.name in __awx_setup_personal else __awx_setup_entry }}
  loop: "{{ controller_credentials }}"
  loop_control: *entry
  no_log: true

- name: Create the execution environment
  awx.awx.execution_environment:
  module_defaults: {awx.awx.execution_environment: "{{ __awx_setup_entry }}"}
  loop: "{{ controller_execution_environments }}"
  loop_control: *entry

- name: Create the project
  awx.awx.project:
  module_defaults: {awx.awx.project: "{{ __awx_setup_entry }}"}
  loop: "{{ controller_projects }}"
  loop_control: *entry

- name: Create the inventory
  awx.awx.inventory:
  module_defaults: {awx.awx.inventory: "{{ __awx_setup_entry }}"}
  loop: "{{ controller_inventories }}"
  loop_control: *entry

- name: Create the source of the inventory
  awx.awx.inventory_source:
  module_defaults: {awx.awx.inventory_source: "{{ __awx_setup_entry }}"}
  loop: "{{ controller_inventory_sources }}"
  loop_control: *entry
  register: __awx_setup_sources

- name: Update the inventory from its new source
  awx.awx.inventory_source_update:
    name: "{{ __awx_setup_source.__awx_setup_entry.name }}"
    inventory: "{{ __awx_setup_source.__awx_setup_entry.inventory }}"
  loop: "{{ __awx_setup_sources.results | selectattr('changed') }}"
  loop_control: {loop_var: __awx_setup_source, label: "{{ __awx_setup_source.__awx_setup_entry.name }}"}

- name: Create the job templates
  awx.awx.job_template:
  module_defaults: {awx.awx.job_template: "{{ __awx_setup_entry }}"}
  loop: "{{ controller_templates }}"
  loop_control: *entry

- name: Create the workflows
  awx.awx.workflow_job_template:
  module_defaults:
    awx.awx.workflow_job_template: "{{ dict(__awx_setup_entry | dictsort | rejectattr('0', 'equalto', 'simplified_workflow_nodes')) }}"
  loop: "{{ controller_workflows }}"
  loop_control: *entry

- name: Create the steps of the workflows
  awx.awx.workflow_job_template_node:
    workflow: "{{ __awx_setup_step.0.name }}"
    identifier: "{{ __awx_setup_step.1.identifier }}"
    unified_job_template: "{{ __awx_setup_step.1.unified_job_template | default(omit) }}"
    approval_node: "{{ __awx_setup_step.1.approval_node | default(omit) }}"
  loop: "{{ controller_workflows | subelements('simplified_workflow_nodes') }}"
  loop_control: &step {loop_var: __awx_setup_step, label: "{{ __awx_setup_step.0.name }}, {{ __awx_setup_step.1.identifier }}"}

# A step can only be connected to one that exists.
- name: Connect the steps of the workflows
  awx.awx.workflow_job_template_node:
    workflow: "{{ __awx_setup_step.0.name }}"
    identifier: "{{ __awx_setup_step.1.identifier }}"
    success_nodes: "{{ __awx_setup_step.1.success_nodes }}"
  loop: "{{ controller_workflows | subelements('simplified_workflow_nodes') | selectattr('1.success_nodes', 'defined') }}"
  loop_control: *step

- name: Create the schedules
  awx.awx.schedule:
  module_defaults: {awx.awx.schedule: "{{ __awx_setup_entry }}"}
  loop: "{{ controller_schedules }}"
  loop_control: *entry
