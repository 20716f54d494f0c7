---
minor_changes:
  - >-
    Runs are faster. For the tasks ``component``, ``preflight_facts``, ``health``, ``artifacts``, ``certificates`` and ``files``,
    hosts no longer load Ansible's own library. These tasks no longer write a line to the host's system log.
