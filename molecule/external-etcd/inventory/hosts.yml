---
# etcd on its own host, one control-plane host, one worker, all with the host firewall. Prometheus runs next to etcd.
all:
  vars:
    lab_name: external-etcd
    scenario_promises: test_killed_run.py
    # Routes by BGP.
    plainkube_network: kube_router
    plainkube_firewall: true
    # The machine that runs the lab masquerades packets from a node to another node's pods, which no switch does.
    host_firewall_pod_clients: [10.89.80.1]
    plainkube_monitoring: true
    # Their images would have to be built. tests/faults/test_monitoring.py runs them.
    kube_metrics_server: false
    kube_metrics_state: false
    # The first run has verified the cluster, and other scenarios test everything that depends neither on etcd's host nor on the network.
    scenario_workload: false
    scenario_tests: [test_api.py, test_hosts.py, test_metrics.py, test_network.py, test_procedures.py]
  children:
    etcd:
      hosts:
        store: {ansible_host: 10.89.80.11}
    monitoring:
      children:
        etcd:
    control_plane:
      hosts:
        alpha: {ansible_host: 10.89.80.12}
    workers:
      hosts:
        beta: {ansible_host: 10.89.80.13}
    # A stranger to the firewall, until tests/promises/test_firewall.py makes it a worker.
    more_workers:
      children:
        workers:
      hosts:
        spare: {ansible_host: 10.89.80.14}
