---
# A small cluster with an edge load balancer in front. Also tests check mode, before and after the first run.
# Common settings are in .config/molecule/config.yml, and the hosts in inventory/hosts.yml.
scenario:
  name: default
  test_sequence:
    - destroy
    - create
    - side_effect awkward.yml
    # Runs check mode on the empty hosts, then the first run, and searches their output for secrets. A second run must change nothing.
    - side_effect ../shared/promises.yml
    - side_effect ../shared/unchanged.yml
    - verify
    - destroy
