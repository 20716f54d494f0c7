---
minor_changes:
  - "``plainkube_storage`` adds a default StorageClass on the nodes' own disks, and ``plainkube_nfs_clients`` lets nodes mount NFS volumes."
