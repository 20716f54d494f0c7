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
    # The scenario default runs all tests. These depend on the number of hosts, the network or the distribution.
    scenario_tests:
      - test_api.py::test_every_node_is_ready
      - test_api.py::test_name_servers_are_on_different_hosts
      - test_api.py::test_etcd_has_every_member_and_they_hold_the_same_data
      - test_handover.py
      - test_hosts.py
      - test_network.py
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
