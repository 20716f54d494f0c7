---
# One host with an application. faults-twin is its twin.
all:
  vars:
    lab_name: faults-production
    plainkube_backup_password: only-for-this-lab
    plainkube_storage: true
    plainkube_applications:
      - name: shop
        namespace: shop
        chart: tests/faults/charts/shop
        values:
          image: "{{ 'agnhost' | plainkube.cluster.image_reference('2.66.1', ['archive']) }}"
          password: correct-horse-battery-staple
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.95.11}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
