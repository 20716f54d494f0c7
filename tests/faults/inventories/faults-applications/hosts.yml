---
# One host with all roles, a worker, and an edge host with a pool of addresses.
all:
  vars:
    lab_name: faults-applications
    plainkube_storage: true
    plainkube_firewall: true
    plainkube_load_balancer_addresses: [10.89.94.101-10.89.94.103]
    plainkube_applications:
      - name: shop
        namespace: shop
        chart: tests/faults/charts/shop
        values:
          image: "{{ 'agnhost' | plainkube.cluster._compute('image_reference', '2.66.1', ['archive']) }}"
          password: correct-horse-battery-staple
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.94.11}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
      hosts:
        beta: {ansible_host: 10.89.94.12}
    edge:
      hosts:
        front:
          ansible_host: 10.89.94.21
          plainkube_edge_address: 10.89.94.100
          plainkube_edge_interface: eth0
