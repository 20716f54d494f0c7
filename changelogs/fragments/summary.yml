---
release_summary: |
  The features now work together, and with other people's software on top. Charts are real Helm releases, three hosts are enough for
  addresses that survive a failure, a sick host costs seconds, and procedures keep your applications up.

  **To upgrade** a cluster of version 1.0.0, go through this list. It has all required actions; skip those for features that you do
  not use.

  1. Prepare the controller and the hosts.

     - If you install charts, install Helm 3.17 or newer. For AWX, build the execution environment again.
     - Build the tarball with ``make collection``. ``ansible-galaxy collection build`` can now pack files that you have added to the checkout.
     - On the nodes, remove files in ``/etc/containerd/conf.d`` that must not apply.

  2. Correct your inventory and files.

     - If clients route to the addresses of Services on purpose, add them to ``host_firewall_pod_clients``.
     - If ``AllowGroups`` in ``sshd_config.d`` admits groups that ``host_hardening_ssh_groups`` lacks, add them to that variable.
     - If a later step of yours opens the ports of a new host, set ``preflight_try_network: false``.
     - Remove files without objects from the ``manifests`` of applications, and duplicate keys from their values files.

  3. Run ``site.yml --check --diff``, and correct what it refuses. It shows the fields that kubectl or Helm have added to the objects of
     your applications. Add those that should stay to your manifests, because the next run removes them, which can restart pods.
  4. Run ``site.yml``. One host at a time, it restarts the API servers, containerd and possibly the pod network's unit, and replaces
     Traefik's pods. Other containers keep running, and Kubernetes is not upgraded.

     - On edge hosts, the shared address can move for a few seconds, and the connections to LoadBalancer Services end once.
     - If you turned monitoring off under 1.0.0 and did not reset its host, run once with ``plainkube_remove_kept: [prometheus]``.

  5. Finish the upgrade.

     - If you have tenants, run ``apply_quotas.yml``, and set ``quota_confinement`` to ``deny`` if it warns.
     - If you have hardened hosts without setting ``plainkube_hardening``, run ``harden_hosts.yml`` again.
     - If you use AWX, run ``configure_awx.yml`` again, and let approvers read the new template "plan a change". In launches through the
       API, give ``rotate_keys_only`` as a list.
     - If you have exported alerting rules, export them again for each cluster, and give your blackbox jobs the label ``cluster``.
     - If you have passed on archives of evidence, change the Secrets of Jobs and init containers that they may contain.
