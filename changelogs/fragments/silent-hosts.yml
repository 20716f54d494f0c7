bugfixes:
  - >-
    Upgrades and maintenance - If a host stops answering during its turn, the run ends. It used to drain the next host, and an upgrade ended
    with the message that all hosts were upgraded.
