---
minor_changes:
  - >-
    Upgrade - A patch release no longer waits for five minutes in the stage ``soak``, unless you set ``upgrade_soak_seconds``.
    All nodes download the new programs at the start, and not in their turn.
  - After nodes were added, the smoke test only starts pods on them and on one other node.
trivial:
  - Waits ask more often, and new hosts load their firewall at the same time.
