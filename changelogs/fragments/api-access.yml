minor_changes:
  - >-
    Bastion hosts - Playbooks work when the controller reaches the hosts only with SSH. If the API does not answer directly, they
    connect through a control-plane host: `bastion host <docs/bastion.md>`__.
bugfixes:
  - >-
    API access - ``https_proxy`` and ``K8S_AUTH_*`` on the controller no longer redirect requests to the inventory's own cluster.
  - >-
    API access - ``api_key`` takes precedence over a kubeconfig's token, and in a pod ``KUBECONFIG`` over the pod's service account.
  - >-
    API access - An admission webhook that is down is no longer reported as an API server that does not answer.
  - >-
    Dry runs - If the API of an existing cluster does not answer, ``--check`` fails instead of reporting all objects as created.
  - >-
    Smoke test - It no longer fails while an aggregated API such as metrics-server is down.
