---
# Templates, workflows and schedules in AWX. Documented in meta/argument_specs.yml.
awx_setup_name: plainkube
awx_setup_organization: Default
awx_setup_project_branch: ""
awx_setup_playbooks: playbooks
awx_setup_credentials: []
awx_setup_is_twin: false
awx_setup_update_secrets: false
awx_setup_update_project: false
