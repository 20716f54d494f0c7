---
minor_changes:
  - >-
    ``site.yml`` compares each host with all its components in one task, and leaves it out of the plays that have nothing to do there.
    Such a play prints ``no hosts matched`` if no host is left. With ``-v``, the comparison shows why a host enters a play.
  - A new host downloads its artifacts while it installs packages, and imports several image archives at a time.
