---
# The twin of faults-production, with two of its three applications in its inventory.
all:
  vars:
    lab_name: faults-twin
    plainkube_twin_of: faults-production
    plainkube_twin_password: only-for-this-lab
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
  children:
    etcd:
      hosts:
        spare: {ansible_host: 10.89.96.11}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
