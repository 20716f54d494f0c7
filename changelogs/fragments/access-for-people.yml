major_changes:
  - >-
    Access - ``grant_access.yml`` issues a short-lived kubeconfig for a person, and lists and ends such grants. With
    ``plainkube_oidc_providers``, the API accepts the tokens of OpenID providers: `access <docs/access.md>`__.
minor_changes:
  - >-
    Tenants - ``deployers`` names the groups, users and service accounts that may deploy in a tenant's namespaces, without
    the right to change its quotas or policies: `tenants <docs/tenants.md#let-a-team-deploy>`__.
