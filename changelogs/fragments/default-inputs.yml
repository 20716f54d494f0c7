---
minor_changes:
  - >-
    Components - A unit in a ``component.yml`` of your own that has no ``inputs`` restarts when a file or certificate of its component changes.
    To keep it running, give it ``inputs: []``.
bugfixes:
  - >-
    Hosts - A package database, ``systemctl`` or ``openssl`` that hangs no longer blocks a run for ever.
