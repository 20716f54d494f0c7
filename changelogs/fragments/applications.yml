---
minor_changes:
  - "``plainkube_applications`` lists manifests, kustomize directories and Helm charts that ``site.yml`` applies, waits for and prunes."
bugfixes:
  - A run no longer takes a Deployment for ready while only its old pods are.
