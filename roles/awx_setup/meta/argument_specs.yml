---
argument_specs:
  main:
    short_description: Set up AWX to run the playbooks
    description:
      - Creates the project, the inventory, credential types, job templates with surveys, workflows and schedules in AWX or Ansible Automation Platform.
      - They are defined in C(files/controller.yml), in the format of C(infra.aap_configuration).
      - Needs the collection C(awx.awx), and its environment variables for the connection to AWX, such as E(CONTROLLER_HOST) and E(CONTROLLER_OAUTH_TOKEN).
    # +syntax: checked_elsewhere
    # +marks: [not_installed]
    options:
      awx_setup_name:
        type: str
        default: plainkube
        description: Prefix for the names of all objects. Use a different one for each cluster.
      awx_setup_organization:
        type: str
        default: Default
        description: The organization in AWX to which they belong. It must exist.
      awx_setup_project_url:
        type: str
        required: true
        description: The Git repository with the playbooks and the inventory.
      awx_setup_project_branch:
        type: str
        default: ""
        description: Branch of the repository. If empty, its default branch.
      awx_setup_playbooks:
        type: str
        default: playbooks
        description: Folder in the repository with the playbooks of the collection, or with files of the same names that import them.
      awx_setup_inventory_path:
        type: str
        required: true
        description: Path of the inventory in the repository, such as V(inventories/production/hosts.yml).
      awx_setup_execution_environment:
        type: str
        required: true
        description: The image in which jobs run, built from the collection's C(execution-environment.yml).
      awx_setup_is_twin:
        type: bool
        default: false
        description: Whether the cluster is a twin that waits for its activation. This enables the hourly refresh.
      awx_setup_update_secrets:
        type: bool
        default: false
        description: Whether to overwrite the secrets of existing credentials. AWX does not show them, so they cannot be compared.
      awx_setup_update_project:
        type: bool
        default: false
        description: Whether to update the project and its inventory to the head of the branch. Jobs then use that commit without an approval.
      awx_setup_credentials:
        type: list
        elements: dict
        default: []
        description:
          - The credentials, one for each type. Missing ones are created in the organization.
          - The project gets the one of type V(Source Control), the execution environment that of type V(Container Registry), and all templates the others.
          - If there are no others, templates keep the credentials that were selected in AWX.
        options:
          name:
            type: str
            required: true
            description: Name of the credential.
          credential_type:
            type: str
            required: true
            description: Its type, such as V(Machine) or V(Plainkube sealed state).
          inputs:
            type: dict
            description: Its values. An existing credential keeps its secrets without O(awx_setup_update_secrets).
