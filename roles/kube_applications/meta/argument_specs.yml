---
argument_specs:
  main:
    short_description: Your own applications, from manifests, kustomize directories and Helm charts
    description:
      - Applies C(plainkube_applications) in order, waits until each is ready, and prunes what was removed. See C(docs/applications.md).
    options: {}
