---
# All variables and their defaults: docs/reference/variables.md.

# The way in. Any connection that Ansible knows will do, as long as it leads to root.
ansible_user: admin
ansible_become: true

# Names the state folder, the authorities and the kubectl context.
plainkube_cluster_name: single-node

# By which names and addresses, beside the host's own, kubectl shall reach the API. Example: [k8s.example.org]
plainkube_api_names: []
