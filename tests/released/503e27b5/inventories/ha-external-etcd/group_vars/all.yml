---
# All variables and their defaults: docs/reference/variables.md.

ansible_user: admin
ansible_become: true

plainkube_cluster_name: ha-external-etcd

plainkube_api_names:
  - k8s.example.org
