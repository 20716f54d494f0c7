---
breaking_changes:
  - >-
    Inventory - A run refuses a variable that is set for other hosts than those that read it, and one that differs between hosts although
    one host reads it for the whole cluster. Move it to ``group_vars/all.yml``, and review ``site.yml --check --diff``, because it now
    takes effect: `where to set a variable <docs/inventory.md#where-to-set-a-variable>`__.
  - >-
    Registries - A name that no image can have is refused, such as one with ``https://`` or a path, and so are two spellings of one
    registry with different settings. Correct them as the error says: `names <docs/registries.md#names>`__.
  - >-
    Secrets - A password or token of a registry, a chart, a BGP peer or a receiver of alerts is refused if it has a line break, which
    became a part of the secret. Remove it.
security_fixes:
  - >-
    Ingress - Settings of the ingress controller in ``group_vars/ingress.yml``, such as an allow list, were ignored unless the first
    control-plane host was in that group. So were ``local_storage_*`` and ``dns_*`` in the variables of workers. Such an inventory is now
    refused.
bugfixes:
  - >-
    Backups - An SSH key with Windows line ends works in ``etcd_backup_sftp_key`` and ``twin_sftp_key``.
  - >-
    Extra variables - The callback ``answers`` no longer splits paths and names at their spaces, for example in
    ``workload_audit_manifests``. Separate them with commas.
  - >-
    Registries - Accounts and mirrors for ``registry-1.docker.io``, ``index.docker.io``, ``*`` or a name with ``:443`` were not used for
    images with the usual name.
  - >-
    Validation - The advice for an unknown key no longer names a key that is already there.
