---
groups:
  - name: etcd
    rules:
      - alert: EtcdQuorumLost
        expr: group by (cluster) (up{job="etcd"}) unless on (cluster) etcd_server_has_leader{job="etcd"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No etcd member of {{ $labels.cluster }} reports a leader.
          description: The API fails. Running pods continue, but nothing is deployed, scaled or replaced.
          action: >-
            Bring back a majority of the members: `systemctl start etcd` on their hosts, and check the network between them. If
            their data is gone, see "The quorum is lost and one member is left" in docs/restore.md.

      - alert: EtcdMemberDown
        expr: max by (cluster, node) (up{job="etcd"}) == 0
        for: 90s
        labels: {severity: critical}
        annotations:
          summary: The etcd member on {{ $labels.node }} does not answer.
          description: Users notice nothing while a majority of the members works. With three members, the next failure stops the API.
          action: >-
            On that host, read `journalctl -u etcd -n 50`, then run `systemctl start etcd`. If its data is gone, see
            "One member is lost" in docs/restore.md.

      - alert: EtcdMemberWithoutLeader
        expr: max by (cluster, node) (etcd_server_has_leader{job="etcd"}) == 0
        for: 90s
        labels: {severity: critical}
        annotations:
          summary: The etcd member on {{ $labels.node }} runs, but has no leader.
          description: API servers avoid this member, so users notice nothing. With three members, the next failure stops the API.
          action: >-
            It cannot reach a majority of the members. `journalctl -u etcd -n 50` on that host names them. Check the network and
            the firewalls for etcd's peer port.

      - alert: EtcdLeaderUnstable
        expr: max by (cluster) (increase(etcd_server_leader_changes_seen_total{job="etcd"}[15m])) >= 4
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The etcd leader of {{ $labels.cluster }} has changed four times or more in 15 minutes.
          description: Writes to the API stall during each election, and controllers can restart.
          action: >-
            The usual causes are a slow disk, a busy CPU and packet loss.
            `ansible-playbook -i <inventory> plainkube.cluster.verify_cluster` measures the disks. See
            "Requests are slow, leaders change" in docs/etcd.md.

      # etcd recommends 10 and 25 ms, which verify_cluster.yml checks. At ten times that, heartbeats are late.
      - alert: EtcdDiskSlow
        expr: >-
          histogram_quantile(0.99, sum by (cluster, node, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd"}[5m]))) > 0.1
          or
          histogram_quantile(0.99, sum by (cluster, node, le) (rate(etcd_disk_backend_commit_duration_seconds_bucket{job="etcd"}[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of etcd on {{ $labels.node }} is too slow.
          description: >-
            More than one write in a hundred takes over 100 ms in the log, or 250 ms in the database. The API is slow, and
            leaders can change.
          action: >-
            Find out what else writes to that disk. If it stays slow, see "Move etcd to a dedicated disk" in docs/etcd.md.

      - alert: EtcdDatabaseAlmostFull
        expr: max by (cluster) (etcd_mvcc_db_total_size_in_bytes{job="etcd"} / etcd_server_quota_backend_bytes) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The etcd database of {{ $labels.cluster }} uses more than 80% of its quota.
          description: Users notice nothing yet. At the quota, the API refuses all writes.
          action: &make_room >-
            Free unused space with `ansible-playbook -i <inventory> plainkube.cluster.defragment_etcd -e defragment_min_fragmentation=0.1`.
            If that is not enough, see "database space exceeded" in docs/etcd.md.

      - alert: EtcdDatabaseFull
        expr: max by (cluster) (etcd_mvcc_db_total_size_in_bytes{job="etcd"} / etcd_server_quota_backend_bytes) > 0.95
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The etcd database of {{ $labels.cluster }} uses more than 95% of its quota.
          description: The API refuses all writes with "database space exceeded", or is about to.
          action: *make_room
