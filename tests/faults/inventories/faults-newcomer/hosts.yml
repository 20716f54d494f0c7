---
# The machines of docs/install.md. Only the lab reads this: the cluster gets the inventory that the page prints.
all:
  vars:
    lab_name: faults-newcomer
  hosts:
    node-1: {ansible_host: 10.89.69.11}
    node-2: {ansible_host: 10.89.69.12}
    node-3: {ansible_host: 10.89.69.13}
    # An emulated processor on two shared cores is too slow for etcd and an API server, so this one is only a worker.
    node-4: {ansible_host: 10.89.69.14, lab_kind: vm}
