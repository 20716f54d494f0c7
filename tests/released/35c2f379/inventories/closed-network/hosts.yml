---
# Hosts without access to public networks: packages, binaries and images all come from the internal host mirror.example.org.
# Nodes without a default route need a permanent route to plainkube_service_cidr, such as `ip route add 10.96.0.0/16 dev eth0`.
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
