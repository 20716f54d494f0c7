---
argument_specs:
  main:
    short_description: Shut the whole cluster down
    description:
      - Backs up etcd and the local volumes, stops the pods in order, and powers the hosts off. See C(docs/hosts.md).
      - It deletes no pod and cordons no node, so the cluster comes back by itself when its hosts start.
    # +marks: [not_installed]
    options:
      shut_down_confirm:
        type: str
        # +derived: "{{ confirm | default('', true) }}"
        # +syntax: checked_elsewhere
        description:
          - Name of the cluster, as a confirmation. The playbook gets it from C(-e confirm=NAME).
      shut_down_backup:
        type: bool
        default: true
        description: Take backups first, and stop if that fails.
