---
minor_changes:
  - >-
    Edge - A change reaches one edge host at a time, with its files. If it fails, that host is rolled back, and the
    others are not touched.
bugfixes:
  - >-
    Edge - A failed reload of HAProxy went unnoticed unless the change added a service. All edge hosts were then left
    with a configuration with which HAProxy could not start again, for example after a reboot.
