---
# A control-plane host with etcd, and a worker with the ingress controller. An edge host in front forwards HTTP, TCP and the API. The cluster
# is dual-stack.
all:
  vars:
    lab_name: default
    scenario_promises: test_first_run.py
    lab_suite: bookworm
    plainkube_dns_ndots: 2
    plainkube_pod_cidr_ipv6: fd00:10:244::/48
    plainkube_service_cidr_ipv6: fd00:10:96::/112
    plainkube_api_names: [10.89.78.20]
  children:
    etcd:
      hosts:
        alpha: {ansible_host: 10.89.78.11, plainkube_address_ipv6: "fd00:10:89:78::11"}
    control_plane:
      children:
        etcd:
    workers:
      hosts:
        # An awkward host: see ../awkward.yml.
        "102":
          ansible_host: 10.89.78.12
          plainkube_address_ipv6: "fd00:10:89:78::12"
          preflight_allow_swap: true
          lab_sudo_asks: true
          ansible_become_password: lab-sudo
    ingress:
      hosts:
        "102":
    edge:
      hosts:
        front: {ansible_host: 10.89.78.20}
      vars:
        plainkube_edge_services:
          - {name: web, kind: http, port: 80}
          - {name: through, kind: tcp, port: 443}
          - {name: api, kind: api}
