minor_changes:
  - >-
    Certificates - ``playbooks/list_certificates.yml`` and the module ``certificate_info`` list the certificates on hosts and their
    ports, in the state directory, in the API, and of registries, mirrors and other servers that the inventory names. The playbook
    fails if one expires within 14 days, and AWX runs it daily after the next ``configure_awx.yml``:
    `certificates <docs/certificates.md>`__.
