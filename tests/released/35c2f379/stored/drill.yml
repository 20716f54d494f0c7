title: A kubelet crashes
hypothesis:
  statement: The shop keeps selling.
  longest_outage: {urls: 5}   # seconds from a probe's first failure to its next success
  failed_percent: {urls: 10}  # optional: of its attempts during the fault
  fails: [nodes]              # one of them must fail, which proves the fault
steady_state: [urls, nodes]   # must pass before and after the fault
action:
  hosts: node                 # or control-plane-host, etcd-leader, etcd-follower, zone, all-nodes
  kill: [kubelet]             # or stop: [UNITS], freeze: [UNITS], drain: true, drop: cluster | etcd-peers | dns | registries
  seconds: 90
abort:
  outage: {urls: 20}
rollback:
  recovery_seconds: 180       # until all probes and health checks must pass again
