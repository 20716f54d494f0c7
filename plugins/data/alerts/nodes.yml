---
groups:
  - name: nodes
    rules:
      # This also works if kube-state-metrics ran on the lost host. It outlasts the alerts that it inhibits.
      - alert: HostDown
        expr: max by (cluster, node) (up{job=~"$jobs", node!=""}) == 0
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: Host {{ $labels.node }} does not answer any request for metrics.
          description: >-
            If it is off or cut off, its pods are replaced after about six minutes, and the cluster may not survive the loss of
            another host. If only its metrics proxy has stopped, users notice nothing.
          action: >-
            Check its power and network. If it answers SSH, look at `systemctl --failed` there. If it is lost for good, see
            "Remove a lost host" in docs/hosts.md.

      - alert: NodeNotReady
        expr: max by (cluster, node) (kube_node_status_condition{condition="Ready", status="true"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.node }} is not Ready.
          description: It gets no new pods. After five minutes, its pods are replaced on other nodes.
          action: Find the cause with `ansible-playbook -i <inventory> plainkube.cluster.explain_node -l {{ $labels.node }}`.

      # A reboot makes two changes. The fifth is the start of the third outage.
      - alert: NodeFlapping
        expr: max by (cluster, node) (changes(kube_node_status_condition{condition="Ready", status="true"}[30m])) >= 5
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} has stopped being Ready three times or more in 30 minutes.
          description: Its pods drop out of their Services and come back, so some requests fail.
          action: >-
            `ansible-playbook -i <inventory> plainkube.cluster.explain_node -l {{ $labels.node }}` shows the cause of the last
            outage. Before you reboot it, save its logs: `ansible-playbook -i <inventory> plainkube.cluster.collect_evidence`.

      - alert: NodeUnderPressure
        expr: max by (cluster, node, condition) (kube_node_status_condition{condition=~"(Disk|Memory|PID)Pressure", status="true"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} reports {{ $labels.condition }}.
          description: The kubelet evicts pods, and the node gets no new ones.
          action: >-
            `kubectl describe node {{ $labels.node }}` shows its pods and the evictions. Free disk space, or set limits for the
            pods that use more than they request.

      # The percentage is that of df, which leaves out the blocks that are reserved for root.
      - alert: HostDiskAlmostFull
        expr: >-
          min by (cluster, node, device) (
            node_filesystem_avail_bytes{fstype=~"ext.|xfs|btrfs|zfs"}
            / (node_filesystem_size_bytes - node_filesystem_free_bytes + node_filesystem_avail_bytes)
          ) < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The file system on {{ $labels.device }} of {{ $labels.node }} is more than 90% full.
          description: When it is full, whatever writes to it fails, such as etcd, image pulls and backups.
          action: Find its mount point with `df -h` on the host. Remove files, or enlarge it.

      - alert: VolumeOverItsSize
        expr: max by (cluster, node, namespace, persistentvolumeclaim) (plainkube_volume_used_bytes > plainkube_volume_size_bytes)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The claim {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} on {{ $labels.node }} has more data than its size.
          description: It takes space that other volumes count on. If it fills the node's own disk, all pods are evicted.
          action: Remove data, or raise the size. See "Sizes" in docs/storage.md.

      - alert: VolumeAlmostFull
        expr: max by (cluster, node, namespace, persistentvolumeclaim) (plainkube_volume_used_bytes / (plainkube_volume_limit_bytes > 0)) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The claim {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} on {{ $labels.node }} is more than 90% full.
          description: At its limit, its pod's writes fail.
          action: Remove data, or raise the size. See "Sizes" in docs/storage.md.
