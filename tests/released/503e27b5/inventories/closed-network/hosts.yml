---
# Hosts that reach no public network: packages, binaries and images all come from the host mirror.example.org inside.
all:
  children:
    etcd:
      hosts:
        control-1: {ansible_host: 192.0.2.11}
        control-2: {ansible_host: 192.0.2.12}
        control-3: {ansible_host: 192.0.2.13}
    control_plane:
      children:
        etcd:
    workers:
      hosts:
        worker-1: {ansible_host: 192.0.2.21}
        worker-2: {ansible_host: 192.0.2.22}
