---
# All variables and their defaults: docs/reference/variables.md.
# Configure the package manager of the hosts first: the role host installs packages from the existing sources.

# Tasks on hosts run as root. Tasks on the controller run as you and never ask for sudo.
ansible_become: true

plainkube_cluster_name: closed-network

# The folder that the playbook fill_mirror has filled, on an internal web server. Keep the plainkube-checksums.txt that it writes beside hosts.yml.
# Hosts only install files whose checksums the controller knows, so
# nobody can replace a file on the way, even with plain HTTP. HTTPS also hides what you install, and prevents that patches are withheld.
# Without a web server, use "push": the controller sends the files from plainkube_artifact_folder itself.
plainkube_artifact_source: https://mirror.example.org/plainkube

# The few images that the cluster itself needs come from the same folder, as archives.
plainkube_image_source: archive

# Images of workloads come from internal registries, which replace the public ones. They are tried in this order.
container_runtime_registry_mirrors:
  docker.io:
    - https://registry.example.org/v2/docker-hub
  registry.k8s.io:
    - https://registry.example.org/v2/kubernetes
  quay.io:
    - https://registry.example.org/v2/quay
