---
minor_changes:
  - >-
    Workload audit - The new rule ``namespace-policy-one-way`` reports namespaces whose NetworkPolicies cover only
    ingress or only egress. It only warns until you write a new baseline or set ``since: 1`` for it:
    `audit <docs/audit.md#start-with-a-baseline>`__.
bugfixes:
  - >-
    State directory - ``site.yml`` with a directory from before the replacement of the signer, such as a backup, no longer
    disconnects all kubelets. It takes over the signer of the hosts, or stops before any change:
    `an old copy <docs/state.md#use-an-old-copy-of-the-directory>`__.
  - >-
    Nodes - A kubelet whose certificate is from a signer that is no longer trusted gets a new one in the next run of
    ``site.yml``.
trivial:
  - A quantity that no binary suffix fits is written with a decimal one, as the API server stores it.
