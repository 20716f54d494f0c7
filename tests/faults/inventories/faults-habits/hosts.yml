---
# Debian hosts that tests/faults/habits.py gives the habits of other distributions, in the two halves of the lab's network.
all:
  vars:
    lab_name: faults-habits
    lab_suite: trixie
    plainkube_hardening: true
    plainkube_network: flannel
  children:
    etcd:
      hosts:
        like-rhel: {ansible_host: 10.89.99.12}
    control_plane:
      hosts:
        like-ubuntu: {ansible_host: 10.89.99.140}
    workers:
      hosts:
        like-rhel:
        like-ubuntu:
