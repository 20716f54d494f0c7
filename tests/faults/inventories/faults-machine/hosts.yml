---
# Only the lab reads this: the cluster gets the inventory that docs/install.md prints, with its first host alone.
all:
  vars:
    lab_name: faults-machine
  hosts:
    node-1: {ansible_host: 10.89.63.11, lab_kind: vm, lab_memory: 6144}
    # A virtual machine joins the network of a container.
    neighbour: {ansible_host: 10.89.63.21}
