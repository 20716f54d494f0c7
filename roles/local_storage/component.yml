---
local-storage:
  purpose: creates volumes on the nodes' own disks
  hosts: nodes
  phase: services
  before:
    - {tasks: _objects, hosts: control_plane}
  when: "{{ plainkube_storage | bool }}"
  option: "`plainkube_storage`"
  when_off: keep
  kept_for: existing volumes, which only it deletes
  found_at: /apis/apps/v1/namespaces/plainkube-storage/deployments/local-path-provisioner
  data: ["{{ local_storage_directory }}"]
  follows_rotation: true
  images:
    - {name: local-path-provisioner, version: "{{ cluster_versions['local-path-provisioner'] }}"}
    - {name: busybox, version: "{{ cluster_versions.busybox }}"}
  objects: [objects/local-storage.yml.j2]
  object_set: storage

volume-expiry:
  purpose: has local volumes deleted seven days after their claim
  hosts: control_plane
  phase: services
  when: "{{ plainkube_storage | bool }}"
  option: "`plainkube_storage`"
  when_off: remove
  certificates:
    - name: volume-expiry
      purpose: volume-expiry, as a client of the API
      certificate: /etc/plainkube/volume-expiry/client.crt
      key: /etc/plainkube/volume-expiry/client.key
      authority: cluster
      common_name: "plainkube:volume-expiry"
      usages: [client]
      days: "{{ plainkube_certificate_days }}"
  files:
    - {path: /usr/local/lib/plainkube/volume-expiry, entry_point: roles/local_storage/files/volume_expiry.py}
    - {template: etc/systemd/system/plainkube-volume-expiry.service.j2, mode: "0600"}
    - {template: etc/systemd/system/plainkube-volume-expiry.timer.j2, mode: "0600"}
  units:
    - {name: plainkube-volume-expiry.timer, inputs: [/etc/systemd/system/plainkube-volume-expiry.timer]}
  cleanup:
    folders: [/etc/plainkube/volume-expiry]

volume-sizes:
  purpose: limits local volumes to their size, and measures them
  hosts: nodes
  phase: services
  when: "{{ plainkube_storage | bool }}"
  option: "`plainkube_storage`"
  when_off: remove
  files:
    - {path: /usr/local/lib/plainkube/volume-sizes, entry_point: plugins/module_utils/_host/volume_sizes.py}
    - {template: etc/systemd/system/plainkube-volume-sizes.service.j2, mode: "0600"}
  units:
    - {name: plainkube-volume-sizes.service}

nfs-clients:
  purpose: lets the kubelet mount NFS volumes
  hosts: nodes
  phase: services
  when: "{{ plainkube_nfs_clients | bool }}"
  option: "`plainkube_nfs_clients`"
  when_off: remove
  packages: {Debian: [nfs-common], RedHat: [nfs-utils]}
  explained:
    listeners: {rpcbind: port mapper that comes with the NFS client, rpc.statd: locks of NFSv3 volumes}

iscsi-clients:
  purpose: lets storage drivers such as Longhorn attach iSCSI volumes
  hosts: nodes
  phase: services
  when: "{{ plainkube_iscsi_clients | bool }}"
  option: "`plainkube_iscsi_clients`"
  when_off: remove
  packages: {Debian: [open-iscsi], RedHat: [iscsi-initiator-utils]}
