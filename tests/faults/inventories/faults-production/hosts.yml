---
# One host with applications. faults-twin is its twin.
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
          image: "{{ 'agnhost' | plainkube.cluster._compute('image_reference', '2.66.1', ['archive']) }}"
          password: correct-horse-battery-staple
      - name: till
        namespace: till
        chart: tests/faults/charts/till
        values:
          image: "{{ 'agnhost' | plainkube.cluster._compute('image_reference', '2.66.1', ['archive']) }}"
          edition: 2
      - {name: demo, manifests: [../../../../docs/examples/demo.yml]}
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
