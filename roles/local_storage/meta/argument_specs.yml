---
argument_specs:
  main:
    short_description: A StorageClass on the nodes' own disks
    description:
      - With C(plainkube_storage), runs local-path-provisioner for the StorageClass C(local). See C(docs/storage.md).
    options:
      local_storage_directory:
        type: str
        default: /var/lib/plainkube-volumes
        # +syntax: directory
        description: Directory for new volumes, the same on all nodes. Existing volumes stay where they are.
      local_storage_reclaim_policy:
        type: str
        default: DeleteLater
        description: What happens to a volume's data when its claim is deleted. V(DeleteLater) keeps it for seven days, and V(Retain) for ever.
        choices: [DeleteLater, Delete, Retain]
      local_storage_enforce_sizes:
        type: bool
        default: true
        description: Whether a volume is limited to its size, on a file system that is mounted with C(prjquota).
      local_storage_is_default:
        type: bool
        default: true
        description: Whether claims without a class get this one.
      local_storage_image:
        type: str
        # +derived: >-
        # +  {{ 'local-path-provisioner' | plainkube.cluster._compute('image_reference', cluster_versions['local-path-provisioner'],
        # +  cluster_facts.image_sources) }}
        # +syntax: image
        description: Image of the provisioner. By default, the one in the catalogue.
      local_storage_helper_image:
        type: str
        # +derived: "{{ 'busybox' | plainkube.cluster._compute('image_reference', cluster_versions.busybox, cluster_facts.image_sources) }}"
        # +syntax: image
        description: Image with the shell that creates and removes directories. By default, the one in the catalogue.
