bugfixes:
  - Hosts - After a failed removal or maintenance, the node did not take its shared addresses back until a reboot.
