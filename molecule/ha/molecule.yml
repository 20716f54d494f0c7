---
# Three hosts with all roles, so that the cluster survives the loss of any one.
# Common settings are in .config/molecule/config.yml, and the hosts in inventory/hosts.yml.
scenario:
  name: ha
  test_sequence:
    - destroy
    - create
    - converge
    # Restarts all hosts at the same time, as after a power failure. Then a run must change nothing, and the cluster is verified.
    - side_effect ../shared/restart.yml
    - idempotence
    - verify
    # Restarts etcd and the API servers with new settings, then restores a snapshot.
    - side_effect ../shared/promises.yml
    - side_effect procedures.yml
    - destroy
