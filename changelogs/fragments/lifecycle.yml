---
major_changes:
  - >-
    Upgrades - ``upgrade_cluster.yml`` upgrades Kubernetes by one minor release, in stages that you can pause. If the new control plane fails, all its hosts go
    back to the old release: `upgrade <docs/upgrade.md>`__.
  - >-
    Hosts - ``remove_node.yml`` removes any host, also a lost one, and ``maintain_hosts.yml`` installs updates and reboots one host at a time. ``site.yml`` adds
    new etcd members by itself: `hosts <docs/hosts.md>`__.
minor_changes:
  - >-
    Hosts - A running cluster may have an even number of etcd members, with a warning. A new one is still refused.
  - >-
    Hosts - Playbooks use another API server if the one in the admin kubeconfig does not answer.
bugfixes:
  - >-
    State directory - With ``plainkube_state_passphrase``, an etcd host that did not answer ended every playbook without a message, also a restore.
