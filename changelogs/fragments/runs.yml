---
breaking_changes:
  - >-
    Messages - The texts of errors and warnings have changed. Update scripts and alerts that search logs for the old
    ones. Metrics and exit codes are the same.
  - >-
    Paths - Relative paths of reports begin in the directory where you start ``ansible-playbook``, and no longer in that of
    the playbook. Check where your jobs collect them. Tenants documents, baselines and kubeconfigs are found in both.
major_changes:
  - >-
    Changes - If a change fails on a host, that host gets its previous files and versions back, and the run stops
    and names the cause. Other hosts are not changed. Nodes start with a single host, and more follow as long as
    changes succeed.
  - >-
    Summary - A run ends with what changed on which host, which processes restarted and why, how long it took, and
    what needs your attention. With ``--check``, it shows what would happen.
minor_changes:
  - >-
    Checks - Every failed check of ``verify_cluster.yml`` says what to do.
  - >-
    Inventory - ``make inventory HOSTS="a b c"`` writes a small inventory with comments for your own hosts.
  - >-
    Lab - ``make cluster`` ends with a demo application behind the ingress controller, and fetches only the
    artifacts that its inventory needs.
  - >-
    Preflight - There is a warning about distributions that are accepted but not tested. Debian 12 and 13 are
    tested.
  - >-
    Roles - Each role runs in a play of its own: `on which hosts <docs/roles.md>`__.
  - >-
    Runs - They need fewer tasks and round trips: `performance <docs/performance.md>`__. Most tasks no longer write a line to the
    host's system log.
  - >-
    Runs - Workers and edge hosts that do not answer are skipped. The run finishes the others, and ends with exit
    code 4. Before, one unreachable worker stopped it. Run ``site.yml`` again when the host is back.
  - >-
    Smoke test - In large clusters, the smoke test checks a sample of the paths between nodes: 4,400 checks instead
    of 34,943 for 83 nodes.
  - >-
    Variables - There is a warning about a variable that begins with the name of a role and is not one of its inputs.
security_fixes:
  - >-
    Terminal - Nodes, pods and tenants could change what your terminal shows, with control characters in what they report.
    Messages and summaries now escape them.
bugfixes:
  - >-
    Controller - Tasks on the controller run as the user who runs the playbook, whatever ``ansible_become`` is.
    Nobody needs sudo there.
  - >-
    Inventory - An inventory without some of the running etcd members or control-plane hosts is refused, for example
    because they are disabled in AWX. Before, the other hosts were treated as the whole cluster. Add the hosts that
    the message names.
  - >-
    Inventory - An API port that kube-router, BGP or the node-local DNS cache uses is refused. A port that another
    process uses on an address that the cluster does not need is accepted.
  - >-
    Runs - If two runs of ``site.yml`` are active at the same time, the later one continues. The other one stops,
    and names who started the later one.
  - >-
    Runs - Another order of keys in a variable no longer restarts kubelets, kube-proxy, API servers, schedulers and
    Traefik.
  - >-
    Runs - There is no longer a warning about DSA with every command, or about wrong clocks if the controller is
    busy.
  - >-
    Runs - The first run works with ``--forks 1``.
  - >-
    Tarball - ``make collection`` builds the tarball of the collection, without your inventories, vaults and caches.
    ``ansible-galaxy collection build`` failed in every checkout.
  - >-
    Versions - ``describe_cluster.yml`` lists the versions that a running cluster keeps. Without
    ``plainkube_kubernetes_version``, it listed the newest ones.
