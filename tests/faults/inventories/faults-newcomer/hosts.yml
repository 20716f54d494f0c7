---
# The machines of docs/install.md, and a fourth in their network. Only the lab and the test read this: the cluster gets
# the inventory that the page prints.
all:
  vars:
    lab_name: faults-newcomer
  hosts:
    node-4: {ansible_host: 10.89.69.14}
  children:
    control_plane:
      hosts:
        node-1: {ansible_host: 10.89.69.11}
        node-2: {ansible_host: 10.89.69.12}
        node-3: {ansible_host: 10.89.69.13}
    workers:
      children:
        control_plane:
    ingress:
      children:
        control_plane:
