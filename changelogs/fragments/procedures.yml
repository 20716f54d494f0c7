---
major_changes:
  - >-
    Procedures - Upgrades, maintenance and removals refuse to interrupt the last working worker, ingress host or edge host. After each
    host, they wait until a new pod starts and every workload has its ready pods again. ``plainkube_accept_risks`` overrules them:
    `hosts <docs/hosts.md#before-and-after-each-host>`__.
minor_changes:
  - >-
    Procedures - Maintenance restarts the collection's services that still use a replaced library. An edge host hands over its shared
    addresses before a restart, a reboot or its removal.
  - >-
    Procedures - ``remove_node.yml`` removes several lost hosts together, and their attached volumes move at once.
  - >-
    Command line - Playbooks refuse words of ``-e`` that Ansible would drop, and an extra variable that is a near miss of one of their
    inputs. ``-e upgrade_rollback=true`` used to go forward.
bugfixes:
  - >-
    A drain could evict the last pod of a workload whose new pods were refused, and never ended with a pod that tolerates all taints. It
    did not wait for volumes, and failed at the helper pod of the storage provisioner.
  - >-
    A paused upgrade was not held with ``--limit``, or if it was to a patch release. A key rotation and a removal could change the
    version of etcd. After a finished upgrade, ``upgrade_roll_back`` reported success.
  - >-
    For a quarter of an hour after the removal of a host without power, ``site.yml`` and the restore refused to run. A restore brought
    back the Nodes of removed hosts, and their pods got no successors.
  - >-
    During a key rotation, the removal and the reset took control-plane hosts for those of another cluster, and a restore did not restart
    CoreDNS. A rotation never ended if a namespace with a Secret had been deleted by force.
  - >-
    An ``etcd_quota_bytes`` below the size of the database was applied to all members, and made every write fail.
  - >-
    The plan of an upgrade passed admission plugins and values of ``runtime-config`` that the new API server refuses.
  - >-
    The controller chose an API server that was not ready over one that was.
  - >-
    A cluster whose CA had expired could not be repaired. ``site.yml`` now renews that CA with the same key:
    `certificates <docs/certificates.md#a-ca-has-expired>`__.
