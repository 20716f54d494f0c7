---
# The twin of faults-volumes. It is created when that is gone, and takes its network, so that it reaches the repository.
all:
  vars:
    lab_name: faults-volumes-twin
    plainkube_twin_of: faults-volumes
    plainkube_twin_password: only-for-this-lab
    plainkube_storage: true
  children:
    etcd:
      hosts:
        spare: {ansible_host: 10.89.62.21}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
