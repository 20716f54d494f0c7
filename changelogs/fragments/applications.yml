---
major_changes:
  - >-
    Applications - ``site.yml`` applies, waits for and prunes the manifests, kustomize directories and Helm charts in
    ``plainkube_applications``: `applications <docs/applications.md>`__.
  - >-
    Services - The edge hosts give Services of the type LoadBalancer an address from ``plainkube_load_balancer_addresses``:
    `LoadBalancer Services <docs/load-balancer.md>`__.
  - >-
    Storage - ``plainkube_storage`` adds a default StorageClass on the nodes' own disks, and ``plainkube_nfs_clients`` lets nodes mount
    NFS volumes: `storage <docs/storage.md>`__.
bugfixes:
  - API objects - A run no longer takes a Deployment for ready while only its old pods are.
  - Edge - It no longer refuses connections for a moment when all endpoints of a Service are replaced at once.
