---
# etcd on its own host, and every option on. At the end, the hosts are reset, and everything that does not belong to the cluster must still be there.
# Common settings are in .config/molecule/config.yml, and the hosts in inventory/hosts.yml.
scenario:
  name: external-etcd
  test_sequence:
    - destroy
    - create
    # Kills the first run, and starts it again. One more run must change nothing.
    - side_effect ../shared/promises.yml
    - verify
    - side_effect playbooks.yml
    - side_effect firewall.yml
    - side_effect reset.yml
    - destroy
