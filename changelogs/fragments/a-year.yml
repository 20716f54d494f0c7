minor_changes:
  - >-
    Hosts - The playbook ``shut_down_cluster`` takes backups, stops the pods in order, and powers all hosts off:
    `shut down and start <docs/hosts.md#shut-down-and-start-the-cluster>`__.
  - >-
    Monitoring - The alert ``IngressCertificateExpiresSoon`` covers the certificates of Ingresses, Gateways and the ingress itself.
  - >-
    Molecule - The installed collection can `try your inventory on throwaway containers <docs/molecule.md>`__.
  - >-
    Monitoring - The alert ``RegularRunMissing`` fires if no scheduler runs ``site.yml``. If your cron or CI does, set
    ``PLAINKUBE_REGULAR_RUN=true`` in its environment.
