---
release_summary: |-
  The first stable release. What you have written against a release keeps working, and what you have stored opens:
  `the two promises <docs/releases.md#what-stays-compatible>`__. It adds Kubernetes upgrades, key rotation, hardening, monitoring,
  your own applications, a twin for disaster recovery, and AWX. New features that would change a running cluster are off by default.

  **To upgrade** a cluster of version 0.3.0:

  1. Read the breaking changes and security fixes below. Playbooks, roles and variables keep working under their old names.
  2. If hosts install from a mirror, run ``tools/artifacts pin``. If nodes pull images from your own registry, copy the images again
     with ``skopeo copy --all``.
  3. Check the disks. Nodes keep up to 500 MiB of logs for each container, and control-plane hosts 10 GB of audit logs.
  4. Run ``site.yml --check --diff``, and then ``site.yml`` for all hosts, without ``--limit``, because it replaces the CA that signs
     the kubelets' certificates. It restarts all components, one host at a time, and the API servers twice. Each edge host drops its
     open connections once. Containers keep running, and Kubernetes is not upgraded.
  5. Set ``plainkube_state_passphrase``, so that the hosts keep an `encrypted copy of the keys <docs/state.md#the-sealed-state>`__.
