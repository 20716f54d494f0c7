---
major_changes:
  - >-
    Deletion protection - With ``plainkube_deletion_protection: true``, a run stops if it would remove something only because no source
    sets its variable any more. ``make inventory``, the samples and the job templates of the AWX setup turn it on. Without it, the run
    names each such removal, and hosts keep a copy of their former settings: `options <docs/options.md#deletion-protection>`__.
  - >-
    Record - A cluster keeps a record of its last successful run, and ``site.yml`` and the procedures compare the inventory with it.
    Existing clusters get it with the next ``site.yml``, which restarts nothing for it:
    `how it works <docs/how-it-works.md#the-clusters-record>`__.
security_fixes:
  - >-
    State directory - A copied inventory with the same cluster name gave a second cluster the keys of the first, and pointed the first
    one's ``admin.conf`` to it. Such a run now stops. If two of your clusters were created in this way, rotate the keys of one:
    `state directory <docs/state.md#the-keys-in--belong-to-a-cluster>`__.
bugfixes:
  - >-
    Hosts - A host that was missing from the inventory was taken out of the other hosts' firewalls and peers, and then took every
    shared address. It now stays a peer until you remove it, and a key rotation refuses to cut it off.
  - Hosts - A node that was renamed in the inventory dropped out of the cluster. The run now stops before it changes anything.
  - >-
    Playbooks - A playbook that imported ours for two clusters gave the first cluster the CAs of the second. The second import now
    stops.
  - >-
    etcd - If all etcd hosts were reinstalled, ``site.yml`` founded an empty cluster, and the other nodes stopped their pods. It now
    stops and names the restore: `restore <docs/restore.md#all-etcd-hosts-are-lost>`__.
