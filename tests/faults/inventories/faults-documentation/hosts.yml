---
# Two nodes behind an edge host, with backups and a sealed state, so that every documented command has something to show.
all:
  vars:
    lab_name: faults-documentation
    plainkube_api_names: [10.89.84.20]
    plainkube_backup_repository: /srv/backups
    plainkube_backup_password: only-for-this-lab
    plainkube_state_passphrase: 5e7c1f0a9b3d48e6a2c4f1907d8b6e35c8027f6b1de94a3580f7c26ab39d41e7
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.84.11}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
      hosts:
        beta: {ansible_host: 10.89.84.12}
    ingress:
      hosts:
        alpha:
    edge:
      hosts:
        front: {ansible_host: 10.89.84.20}
      vars:
        plainkube_edge_services:
          - {name: web, kind: http, port: 80}
          - {name: api, kind: api}
