---
# Three hosts with all roles, of which any one can fail. One has a newer release of Debian.
all:
  vars:
    lab_name: ha
    scenario_promises: test_quorum_and_data.py
    # flannel's tunnel, which needs no common network segment.
    plainkube_network: flannel
    plainkube_network_backend: vxlan
    plainkube_hardening: true
    scenario_artifacts: [flannel]
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.79.11}
        beta: {ansible_host: 10.89.79.12}
        gamma: {ansible_host: 10.89.79.13, lab_suite: trixie}
    control_plane:
      children:
        etcd:
    workers:
      children:
        etcd:
