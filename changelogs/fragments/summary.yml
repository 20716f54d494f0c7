---
release_summary: |-
  If a change fails, the run rolls back the first host, and stops before it reaches the others. The keys of a cluster no
  longer have to be on a single machine, and everything runs in AWX too.

  **Before you upgrade** a cluster of version 0.3.0:

  - Read the breaking changes below. Playbooks, roles and variables keep working under their old names.
  - If hosts install from a mirror, run ``tools/artifacts pin``. If nodes pull images from your own registry, copy the images again
    with ``skopeo copy --all``.
  - Check the disks of your nodes. They keep up to 500 MiB of logs for each container, and control-plane hosts 10 GB of audit logs.

  **The first run of site.yml** restarts all components, one host after the other, because their units or CA files change. The API
  servers restart twice. Containers keep running, and Kubernetes is not upgraded. Run it for all hosts, without ``--limit``, because
  it replaces the CA that signs the kubelets' certificates. See what it will change with ``--check --diff``.

  **After the upgrade**, set ``plainkube_state_passphrase``, so that the hosts keep an `encrypted copy of the keys
  <docs/state.md#the-sealed-state>`__.
