---
# One host with all roles and two workers, with local volumes. The test adds a repository.
all:
  vars:
    lab_name: faults-volumes
    plainkube_storage: true
    plainkube_backup_password: only-for-this-lab
  children:
    etcd:
      hosts:
        node-1: {ansible_host: 10.89.62.11}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
      hosts:
        node-2: {ansible_host: 10.89.62.12}
        node-3: {ansible_host: 10.89.62.13}
    # The workers after the removal of node-2
    without_second:
      hosts: {node-1: {}, node-3: {}}
