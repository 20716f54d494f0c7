---
# Three etcd members with a v2 store, installed by another tool, and a host that writes to them.
all:
  vars:
    lab_name: faults-old-etcd
  children:
    etcd:
      hosts:
        first: {ansible_host: 10.89.76.11}
        second: {ansible_host: 10.89.76.12}
        third: {ansible_host: 10.89.76.13}
    etcd_writers:
      hosts:
        writer: {ansible_host: 10.89.76.14}
