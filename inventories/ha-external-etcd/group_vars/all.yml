---
# All variables and their defaults: docs/reference/variables.md.

# Tasks on hosts run as root. Tasks on the controller run as you and never ask for sudo.
ansible_become: true

plainkube_cluster_name: ha-external-etcd

plainkube_api_names:
  - k8s.example.org
