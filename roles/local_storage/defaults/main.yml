---
# Volumes on the nodes' own disks. Documented in meta/argument_specs.yml.
local_storage_directory: /var/lib/plainkube-volumes
local_storage_reclaim_policy: DeleteLater
local_storage_is_default: true
local_storage_image: >-
  {{ 'local-path-provisioner' | plainkube.cluster._compute('image_reference', cluster_versions['local-path-provisioner'], cluster_facts.image_sources) }}
local_storage_helper_image: "{{ 'busybox' | plainkube.cluster._compute('image_reference', cluster_versions.busybox, cluster_facts.image_sources) }}"
