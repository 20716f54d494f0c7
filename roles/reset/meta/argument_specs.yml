---
argument_specs:
  main:
    short_description: Remove the cluster from its hosts
    description:
      - >-
        Removes everything that the collection installed on a host, including the data of etcd, and nothing else. You cannot undo it. Only local snapshots of
        etcd are kept.
      - Packages, journal logs and loaded kernel modules stay. sysctl values stay until the next boot.
      - Removes nothing unless the hosts belong to the cluster whose CAs are in the state directory, and the remaining etcd members keep their quorum.
      - Does not need the API. Does not need etcd if all its hosts are reset. Continues after an interrupted reset. In check mode, lists what would be removed.
    # +marks: [not_installed]
    options:
      reset_confirm:
        type: str
        # +derived: "{{ confirm | default('', true) }}"
        # +syntax: checked_elsewhere
        description:
          - Name of the cluster to remove, as a confirmation. The playbook gets it from C(-e confirm=NAME).
      reset_remove_state:
        type: bool
        default: false
        description:
          - >-
            Remove the state directory on the controller too, with the keys of the CAs and the key that encrypts Secrets. Without this key, backups of etcd are
            useless.
          - Also removes the sealed copies of the folder on etcd hosts.
          - Only possible if all hosts of the cluster are reset.
      reset_remove_snapshots:
        type: bool
        default: false
        # +marks: [per_host]
        description:
          - Take no last backup, and remove the local snapshots of etcd and the audit log too.
          - By default, they are moved to folders below C(/var/lib), which the run shows, because they may be the only copies.
      reset_state_dir:
        type: path
        # +derived: "{{ plainkube_state_dir }}"
        # +syntax: free
        description:
          - State directory on the controller, with the keys of the CAs, shared secrets and the admin kubeconfig.
      reset_unverified_hosts:
        type: list
        elements: str
        default: []
        # +syntax: checked_elsewhere
        description:
          - >-
            Names of hosts to reset although it is unknown whether they belong to this cluster (the state directory was lost) or whether etcd keeps its quorum
            without them. Hosts of a cluster with another name are refused anyway.
