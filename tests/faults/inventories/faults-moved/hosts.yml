---
# A new host with a different name and address, onto which a lost three-member cluster is restored.
all:
  vars:
    lab_name: faults-moved
  children:
    etcd:
      hosts:
        elsewhere: {ansible_host: 10.89.83.21}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
