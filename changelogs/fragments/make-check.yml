---
minor_changes:
  - >-
    Tests - ``make check`` runs the quick tests without root or Go. ``make test`` begins with it, and stops if it fails.
  - >-
    Tests - ``make faults`` goes on where it stopped, and always includes the long cases. It also has the tests with etcd 3.3 to 3.5
    that ``make integration`` no longer repeats. `Support <docs/support.md#fault-tests>`__ shows the commit on which each file last passed.
  - >-
    Tarball - Build it with ``make collection``, which packs only the collection's own files. ``ansible-galaxy collection build`` still
    leaves out keys, vaults and ``inventories/mine``, but can now pack other files and inventories that you have added to the checkout.
