---
argument_specs:
  main:
    short_description: A copy of another cluster, whose workloads are held until it is activated
    description:
      - Copies the objects from the newest verified backup of the cluster C(plainkube_twin_of). The contents of volumes are not copied.
      - The entry C(activate) starts the workloads. See C(docs/twin.md).
    # +marks: [not_installed]
    options:
      twin_state_dir:
        type: path
        # +derived: "{{ lookup('env', 'HOME') }}/.plainkube/{{ plainkube_twin_of }}"
        # +syntax: free
        description: State directory of the other cluster, which has the keys of its Secrets. It is only read.
      twin_encryption_keys:
        type: dict
        default: {}
        # +syntax: free
        description: These keys by name, as in its C(/etc/kubernetes/encryption.yml), instead of O(twin_state_dir). Keep them in a vault.
        no_log: true
      twin_sftp_key:
        type: str
        default: ""
        # +syntax: free
        description: Contents of the private key for a repository at C(sftp:).
        no_log: true
      twin_sftp_known_hosts:
        type: str
        default: ""
        # +syntax: free
        description: Lines of a known_hosts file for a repository at C(sftp:). Unknown servers are refused.
      twin_snapshot:
        type: str
        default: newest
        # +syntax: checked_elsewhere
        description: The backup to copy. V(newest), the first 8 or more digits of an ID, or a time for the last backup before it.
      twin_exclude:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": object_pattern}
        description: Patterns for objects that are not copied, such as V(Namespace ci), V(Secret shop/test-*) or V(CiliumNode *).
      twin_running_namespaces:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": namespace}
        description: Namespaces in which the twin may run pods that you install yourself, such as those of its pod network.
      twin_directory:
        type: path
        default: /var/lib/etcd-backup
        # +syntax: directory
        description: Working directory on the host that reads the backup. It needs space for two copies of the database.
      twin_confirm: &confirm
        type: str
        # +derived: "{{ confirm | default('', true) }}"
        # +syntax: checked_elsewhere
        description: Name of the twin, to confirm its activation.
      twin_accept_incomplete: &accept_incomplete
        type: bool
        default: false
        description: Activate the twin although its last refresh has not copied everything.
      twin_deadline: &deadline
        type: int
        default: 600
        # +syntax: 0..
        description: Seconds for which the activation waits until the workloads are ready.
  activate:
    short_description: Start the workloads that the twin has held
    description:
      - Creates what refreshes have held, admits pods, and waits until they are ready. No refresh is possible afterwards.
    options:
      twin_confirm: *confirm
      twin_accept_incomplete: *accept_incomplete
      twin_deadline: *deadline
