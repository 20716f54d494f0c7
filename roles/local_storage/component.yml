---
local-storage:
  purpose: creates volumes on the nodes' own disks
  hosts: nodes
  when: "{{ plainkube_storage }}"
  images:
    - {name: local-path-provisioner, version: "{{ cluster_versions['local-path-provisioner'] }}"}
    - {name: busybox, version: "{{ cluster_versions.busybox }}"}
  objects: [objects/local-storage.yml.j2]

nfs-clients:
  purpose: lets the kubelet mount NFS volumes
  hosts: nodes
  when: "{{ plainkube_nfs_clients }}"
  packages: {Debian: [nfs-common], RedHat: [nfs-utils]}
