---
breaking_changes:
  - |
    Deletion protection - It is on for all clusters, and covers every variable except tuning and the arguments of one run. A run stops
    before any change if it lacks a variable that the last ``site.yml`` had, and prints the line that gives the variable up:
    `options <docs/options.md#deletion-protection>`__.

    - Give the first run of ``site.yml`` after the upgrade all your files of variables. That run records what earlier releases did
      not protect, such as the networks of the host firewall.
    - Move settings that you pass with ``-e`` into the inventory, or pass them to every run, also to upgrades, restores and maintenance.
    - To rebuild a cluster on new machines with its old keys, add ``-e '{"plainkube_accept_risks": ["rebuild"]}'``.
    - The cluster no longer remembers ``plainkube_deletion_protection: false``. To run without the protection, keep that line in the
      inventory. You can delete ``plainkube_deletion_protection: true``.
security_fixes:
  - >-
    Deletion protection - A run that lacked the file with ``host_firewall_admin_networks`` or ``host_firewall_client_networks`` opened
    SSH and the API to all addresses, even with the protection on. Pod Security levels, SSH groups and other settings were lost in the
    same way. Such a run now stops. Run ``site.yml`` once with all your files, which also closes what was opened.
