---
# All variables and their defaults: docs/reference/variables.md.
# The hosts' package manager must be set up already: the role host installs from the sources that it finds.

ansible_user: admin
ansible_become: true

plainkube_cluster_name: closed-network

# The folder that tools/artifacts filled, on a web server inside. Checksums come with the collection, so plain http is no risk.
# Without a web server: "push", and the controller sends the files from plainkube_artifact_folder itself.
plainkube_artifact_source: http://mirror.example.org/plainkube

# The few images that the cluster itself needs come from the same folder as archives.
plainkube_image_source: archive

# The images of workloads come from registries inside, which stand in for those outside; asked in this order.
container_runtime_registry_mirrors:
  docker.io:
    - https://registry.example.org/v2/docker-hub
  registry.k8s.io:
    - https://registry.example.org/v2/kubernetes
  quay.io:
    - https://registry.example.org/v2/quay
