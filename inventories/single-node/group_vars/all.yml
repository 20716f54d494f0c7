---
# All variables and their defaults: docs/reference/variables.md.

# Ansible connects as `ssh` does, and AWX as the user of the machine credential. To override both, remove the # of the next line.
# ansible_user: admin
# Tasks on hosts run as root. Tasks on the controller run as you and never ask for sudo.
ansible_become: true

# The name of the state directory, the CAs and the kubectl context.
plainkube_cluster_name: single-node

# Additional names and addresses for the API. Example: [k8s.example.org]
plainkube_api_names: []
