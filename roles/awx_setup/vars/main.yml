---
__awx_setup_ours: {organization__name: "{{ awx_setup_organization }}"}

# Each use of these asks AWX.
__awx_setup_own_credentials: "{{ query('awx.awx.controller_api', 'credentials', query_params=__awx_setup_ours, return_all=true, max_objects=100000) }}"
__awx_setup_own_inventories: "{{ query('awx.awx.controller_api', 'inventories', query_params=__awx_setup_ours, return_all=true, max_objects=100000) }}"

__awx_setup_steps: "{{ controller_workflows | map(attribute='simplified_workflow_nodes') | flatten | map(attribute='unified_job_template', default='') }}"
__awx_setup_added: "{{ __awx_setup_for_plans if awx_setup_name ~ ': plan a change' in __awx_setup_steps else {} }}"
__awx_setup_projects: "{{ (controller_projects + __awx_setup_added.projects | default([])) | unique(attribute='name') }}"
__awx_setup_inventories: "{{ (controller_inventories + __awx_setup_added.inventories | default([])) | unique(attribute='name') }}"
__awx_setup_sources: "{{ (controller_inventory_sources + __awx_setup_added.sources | default([])) | unique(attribute='name') }}"
__awx_setup_templates: "{{ (controller_templates + __awx_setup_added.templates | default([])) | unique(attribute='name') }}"

# The names that only a user's own credential has.
__awx_setup_of_users: >-
  {{ controller_credentials | map(attribute='name') | intersect(__awx_setup_personal | map(attribute='name')) | difference(__awx_setup_existing) }}
