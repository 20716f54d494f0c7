---
bugfixes:
  - roles - when ansible-playbook is killed with SIGKILL, its workers end too. They used to finish their tasks unseen.
    A rolling restart went on to the other hosts, and the smoke test could delete the namespace of the next run.
