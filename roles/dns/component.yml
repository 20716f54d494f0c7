---
coredns:
  purpose: answers DNS queries for Services and pods, and forwards all others
  hosts: nodes
  images:
    - {name: coredns, version: "{{ cluster_versions.coredns }}"}
  objects: [objects/coredns.yml.j2]
