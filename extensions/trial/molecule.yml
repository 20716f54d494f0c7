---
# Tries an inventory on throwaway containers. Copy this file into your project: see docs/molecule.md.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${INVENTORY}
        # create.yml writes it. It puts the containers in the place of your hosts.
        - --inventory=${MOLECULE_EPHEMERAL_DIRECTORY}/trial
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    # Molecule reads the names of tasks that are not idempotent from this output.
    ANSIBLE_STDOUT_CALLBACK: ansible.builtin.default
    ANSIBLE_DISPLAY_SKIPPED_HOSTS: "false"
  playbooks:
    create: ${COLLECTION}/extensions/trial/create.yml
    converge: ${COLLECTION}/extensions/trial/converge.yml
    destroy: ${COLLECTION}/extensions/trial/destroy.yml
prerun: false
scenario:
  name: default
  # Without the steps that would run a prepare.yml or cleanup.yml of your project.
  test_sequence: [destroy, create, converge, idempotence, destroy]
  create_sequence: [create]
  converge_sequence: [create, converge]
  destroy_sequence: [destroy]
