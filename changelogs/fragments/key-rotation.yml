---
major_changes:
  - >-
    Keys - ``rotate_keys.yml`` replaces the CAs, the signer, the service-account key and the encryption key of a running cluster, also after the loss of the
    state directory. Earlier releases refuse the directory afterwards: `certificates and keys <docs/certificates.md>`__.
minor_changes:
  - >-
    Keys - With ``plainkube_parent_ca``, your own CA signs the CA of the cluster.
  - >-
    Backups - A restore uses a retired encryption key if the backup needs it, and refuses a backup whose key the state directory does not have.
