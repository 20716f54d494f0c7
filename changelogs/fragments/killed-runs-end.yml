---
bugfixes:
  - >-
    Runs - When ``ansible-playbook`` is killed with SIGKILL, the collection's tasks end too. Before, a rolling restart went on to the other
    hosts unseen.
  - Smoke test - An older or killed run no longer removes the smoke test of a newer one, which made both fail.
